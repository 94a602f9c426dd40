# shellcheck shell=dash
# Managed by novacorrente.platform, role app. Runs in BusyBox: puts the secret files into the environment, and becomes the command.
if [ "$1" = --wait ]; then __platform_waits=yes; shift; fi
for __platform_file in /.platform/env/*; do
  [ -f "$__platform_file" ] || continue
  # The dot keeps newlines at the end.
  __platform_value=$(/.platform/busybox cat "$__platform_file" && echo .) || exit 126
  # RANDOM and the like would not keep the value otherwise.
  unset "${__platform_file##*/}"
  export "${__platform_file##*/}=${__platform_value%.}"
done

# By its path, or BusyBox would run its own program of that name instead of the image's.
__platform_program=$1
shift
case $__platform_program in
  */*) ;;
  *)
    __platform_name=$__platform_program __platform_program='' __platform_rest=$PATH:
    while [ -n "$__platform_rest" ]; do
      __platform_folder=${__platform_rest%%:*} __platform_rest=${__platform_rest#*:}
      if [ -f "$__platform_folder/$__platform_name" ] && [ -x "$__platform_folder/$__platform_name" ]; then
        __platform_program=$__platform_folder/$__platform_name
        break
      fi
    done
    ;;
esac
if [ ! -e "$__platform_program" ]; then
  echo "The image has no program ${__platform_name:-$__platform_program}. Check the keys command and entrypoint." >&2
  exit 127
fi
[ -z "${__platform_waits:-}" ] || exec /.platform/busybox sleep 2147483647
set -- "$__platform_program" "$@"
# A shell drops variables with names such as discovery.type, and sets some itself. None of these is a secret.
# shellcheck disable=SC3045
while IFS='' read -r -d '' __platform_pair; do
  case ${__platform_pair%%=*} in
    *[!A-Za-z0-9_]* | [0-9]* | \
      _ | IFS | PS[1-4] | PWD | OLDPWD | SHLVL | PPID | OPTIND | RANDOM | LINENO | FUNCNAME | EPOCH*TIME | EPOCHSECONDS | BB_ASH_VERSION)
      [ -f "/.platform/env/${__platform_pair%%=*}" ] || set -- "$__platform_pair" "$@"
      ;;
  esac
done <"/proc/$$/environ"
exec /.platform/busybox env "$@"
