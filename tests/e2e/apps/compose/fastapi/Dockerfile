FROM python:3.13-slim-trixie
WORKDIR /srv/explorer
ENV PYTHONDONTWRITEBYTECODE=1
RUN pip install --no-cache-dir fastapi==0.165.0 uvicorn==0.54.0 neo4j==6.4.1
COPY requirements.txt .
RUN pip install --no-cache-dir -r requirements.txt
