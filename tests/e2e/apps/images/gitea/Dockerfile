# SPDX-License-Identifier: GPL-3.0-or-later
# Gitea as conda-forge has it, with SQLite and without its installer. The first push creates a repository.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends git && rm -rf /var/lib/apt/lists/* && useradd --create-home git
COPY conda/bin/gitea /usr/local/bin/
USER git
ENV GITEA_WORK_DIR=/home/git
RUN mkdir -p /home/git/custom/conf && printf '%s\n' '[database]' 'DB_TYPE=sqlite3' '[security]' 'INSTALL_LOCK=true' '[server]' 'DISABLE_SSH=true' \
    '[repository]' 'ENABLE_PUSH_CREATE_USER=true' > /home/git/custom/conf/app.ini
CMD ["gitea", "web"]
