# SPDX-License-Identifier: GPL-3.0-or-later
# What `debian:trixie-slim` is, from Debian's package archive. base.tar and certificates/ (this machine's own
# authorities, for package registries behind a proxy) are made by tools/images.py.
FROM scratch
ADD base.tar /
COPY certificates/ /usr/local/share/ca-certificates/
RUN update-ca-certificates \
    && printf '%s\n' 'Acquire::Languages "none";' 'Acquire::Retries "5";' 'APT::Install-Recommends "false";' \
        'Dir::Cache::pkgcache "";' 'Dir::Cache::srcpkgcache "";' > /etc/apt/apt.conf.d/90lab
CMD ["bash"]
