#!/usr/bin/env bash
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a fresh Debian or Ubuntu machine ready: OS packages, a virtual environment from requirements.txt, a Docker engine.
#
#   tools/setup.sh [test|servers]
#
# Can be repeated and interrupted; says nothing and takes a second where there is nothing to do.
# `test` adds what only tests need, and `servers` also rsyslog and strace.
# An engine that answers on DOCKER_HOST or the machine's socket is used as it is, otherwise (or with LAB_ENGINE=own) one is
# started for the lab alone. An ordinary user needs sudo, and is told what changes on the machine.
# What other tools need to know is written to .cache/env.
set -euo pipefail
# shellcheck source=tools/lab-env.sh
. "$(dirname "$0")/lab-env.sh"
cd "$root"
purpose=${1:-demo}
began=$SECONDS

# --- OS packages -----------------------------------------------------------------------------------------------------

installed() { [ "$(dpkg-query -W -f '${Status}' "$1" 2>/dev/null)" = "install ok installed" ]; }

apt_get() {
  as_root env DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l apt-get -q -y -o DPkg::Lock::Timeout=600 -o Acquire::Retries=5 "$@"
}

# Another process may hold the lists' lock, or a mirror be in the middle of an update.
apt_update() {
  local try
  for try in 1 2 3 4 5 6; do
    if apt_get update >>"$log" 2>&1; then return 0; fi
    say "The package lists could not be fetched (try $try); again in 10 s"
    sleep 10
  done
  fail "apt-get update failed six times. The end of $log:
$(tail -n 15 "$log")"
}

# Debian enables and starts the services of a new package, unless a preset says otherwise. Tests need only the programs.
# A preset counts only for a first installation, and one in /run does not outlast a reboot.
preset=/run/systemd/system-preset/00-novacorrente-lab.preset
keep_services_off() {
  [ -d /run/systemd/system ] || return 0
  local units=('redis-*' 'prometheus*' haproxy.service rsyslog.service)
  [ "${LAB_ENGINE:-}" != own ] || units+=(docker.service docker.socket containerd.service)
  as_root mkdir -p "${preset%/*}"
  printf 'disable %s\n' "${units[@]}" | as_root tee "$preset" >/dev/null
}

packages() {
  command -v dpkg-query >/dev/null || fail "This machine has no dpkg. The lab needs Debian 12 or 13."
  local want=(ca-certificates curl iproute2 openssh-client mmdebstrap debian-archive-keyring skopeo xz-utils age) missing=() name
  # Programs may come from elsewhere than the OS's packages.
  command -v make >/dev/null || want+=(make)
  command -v git >/dev/null || want+=(git)
  if ! command -v docker >/dev/null; then
    want+=(docker.io iptables)
  elif ! engine_address >/dev/null && ! PATH="$PATH:/usr/sbin:/sbin" command -v dockerd >/dev/null; then
    want+=(docker.io iptables)
  fi
  if [ "$purpose" != demo ] && [ ! -e /usr/bin/chromium ] && [ ! -e /usr/bin/chromium-browser ] && [ ! -e /snap/bin/chromium ]; then
    case "$(. /etc/os-release && echo "$ID")" in
      ubuntu) want+=(chromium-browser) ;;
      *) want+=(chromium) ;;
    esac
  fi
  # The apps' tests start servers of their own.
  if [ "$purpose" != demo ]; then
    want+=(libfaketime nftables rsync wrk redis-server redis-sentinel prometheus prometheus-alertmanager haproxy)
    command -v mvn >/dev/null || want+=(maven)
    command -v java >/dev/null || want+=(default-jre-headless)
  fi
  [ "$purpose" != servers ] || want+=(rsyslog rsyslog-relp strace)
  for name in "${want[@]}"; do installed "$name" || missing+=("$name"); done
  [ ${#missing[@]} -gt 0 ] || return 0

  say "Installing OS packages: ${missing[*]}"
  mkdir -p .cache
  log=$root/.cache/apt.log
  : >"$log"
  if [[ " ${missing[*]} " = *" docker.io "* && -d /run/systemd/system && ${LAB_ENGINE:-} != own ]]; then
    say "Docker becomes a service of this machine. It turns on IP forwarding, and adds firewall rules."
  fi
  keep_services_off
  if [ -n "$(dpkg --audit 2>/dev/null)" ]; then as_root dpkg --configure -a >>"$log" 2>&1 || true; fi
  apt_update
  # Debian 13 has the client and its builder in packages of their own.
  for name in docker-cli docker-buildx; do
    case " ${missing[*]} " in *" docker.io "*) apt-cache show "$name" >/dev/null 2>&1 && missing+=("$name") ;; esac
  done
  apt_get install --no-install-recommends "${missing[@]}" >>"$log" 2>&1 &
  local pid=$! start=$SECONDS
  while kill -0 "$pid" 2>/dev/null; do
    sleep 1
    [ $(((SECONDS - start) % 20)) != 0 ] || [ "$SECONDS" = "$start" ] || say "  apt-get: $((SECONDS - start)) s, $(tail -n 1 "$log" | cut -c 1-90)"
  done
  wait "$pid" || fail "apt-get install failed. The end of $log:
$(tail -n 15 "$log")"
  [ ! -e "$preset" ] || as_root rm "$preset"
}

# --- BuildKit and skopeo -----------------------------------------------------------------------------------------------

# The lab builds and copies images as users do. Debian 12's skopeo is too old for that, and it has no buildx.
clients() {
  command -v micromamba >/dev/null || return 0
  local prefix=$root/.cache/clients wanted=(docker-buildx=0.34.1 skopeo=1.22.0)
  if [ "$(cat "$prefix/.stamp" 2>/dev/null)" != "${wanted[*]}" ]; then
    say "Installing ${wanted[*]}"
    rm -rf "$prefix"
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${wanted[@]}"
    echo "${wanted[*]}" >"$prefix/.stamp"
  fi
  # Tests have home directories of their own, so the plugin goes where the client looks for every user.
  if ! docker buildx version >/dev/null 2>&1; then
    say "Adding /usr/local/lib/docker/cli-plugins/docker-buildx"
    as_root install -D "$prefix/bin/docker-buildx" /usr/local/lib/docker/cli-plugins/docker-buildx
  fi
}

# --- Docker engine ---------------------------------------------------------------------------------------------------

# Prints the address of the engine to use, if one answers. Empty: the client's default.
engine_address() {
  if [ -n "${DOCKER_HOST:-}" ] && [ "$DOCKER_HOST" != "$lab_socket" ]; then
    answers "$DOCKER_HOST" || fail "DOCKER_HOST is $DOCKER_HOST, but no engine answers there. Start it, or unset DOCKER_HOST."
    echo "$DOCKER_HOST"
  elif [ "${LAB_ENGINE:-}" != own ] && [ "${DOCKER_HOST:-}" != "$lab_socket" ] && [ -S "$machine_socket" ] && answers "unix://$machine_socket"; then
    echo "unix://$machine_socket"
  elif answers "$lab_socket"; then
    echo "$lab_socket"
  else
    return 1
  fi
}

engine() {
  local address
  if address=$(engine_address); then
    engine=$address
    return
  fi
  say "Starting a Docker engine for the lab ($LAB_STATE/docker)"
  own_engine start "$(id -u):$(id -g)"
  answers "$lab_socket" || fail "The lab's engine does not answer on $lab_socket. The end of $LAB_STATE/dockerd.log:
$(as_root tail -n 15 "$LAB_STATE/dockerd.log")"
  engine=$lab_socket
}

python=$(tools/find-python)
borrow_socket
packages
# The packages may have brought an engine.
borrow_socket
"$python" tools/python_packages.py lab
clients
engine

# Caches and image layouts belong to whoever builds the lab.
if [ ! -w "$LAB_STATE" ] || { [ -e "$LAB_STATE/images" ] && [ ! -w "$LAB_STATE/images" ]; }; then
  say "Making $(id -un) the owner of $LAB_STATE, for the lab's images"
  as_root mkdir -p "$LAB_STATE/images"
  as_root chown "$(id -u):$(id -g)" "$LAB_STATE"
  as_root chown -R "$(id -u):$(id -g)" "$LAB_STATE/images"
fi
DOCKER_HOST=$engine "$python" tools/shell_environment.py lab
[ $((SECONDS - began)) -lt 5 ] || say "Set up in $((SECONDS - began)) s"
