# SPDX-License-Identifier: GPL-3.0-or-later
FROM golang:1.26-trixie AS build
COPY main.go /src/
RUN CGO_ENABLED=0 go build -o /out/notes /src/main.go && mkdir /out/data && echo 'Welcome' > /out/data/notes.txt

FROM scratch
COPY --from=build /out/ /
VOLUME /data
ARG VERSION=1
ENV VERSION=$VERSION
ENTRYPOINT ["/notes"]
