# Managed by Ansible, collection novacorrente.platform: changes made here are overwritten.
# shellcheck shell=dash
umask 027
ulimit -c 0
# An idle shell ends after 15 minutes.
export TMOUT=900
