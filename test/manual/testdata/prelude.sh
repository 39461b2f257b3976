# Every scenario begins with this, as root on c1.
set -Eeuo pipefail
trap 'echo "FAILED: $(line)" >&2; [ $BASH_SUBSHELL != 0 ] || tail -n 8 /shared/*.log' ERR
line() { sed -n "${BASH_LINENO[-2]}p" "$0"; } # of the scenario, also inside a function
cd
echo password >pw
export OS_AUTH_TYPE=none OS_ENDPOINT=http://127.0.0.1:6385

sudo() { "$@"; }
curl() { command curl --fail-with-body --no-progress-meter "$@"; }
htpasswd() { command htpasswd -i "$@" <<<PASSWORD; }
fails() { ! "$@"; }

# says PATTERN COMMAND... wants the command to succeed and to print a matching line.
says() {
  local out
  out=$("${@:2}" 2>&1) && grep -E -- "$1" <<<"$out" || { echo "wanted '$1' from '${*:2}', found: $out"; return 1; }
}

eventually() {
  local end=$((SECONDS + 120))
  while ((SECONDS < end)); do "$@" >/dev/null 2>&1 && return; sleep 1; done
  "$@"
}

# terminal NAME READY COMMAND... stands for another terminal: it stops what ran there, starts the command and waits until it prints READY.
declare -A terminals
terminal() {
  close "$1"
  : >"/shared/$1.log"
  env "${@:3}" >>"/shared/$1.log" 2>&1 &
  terminals[$1]=$!
  until grep -qE "$2" "/shared/$1.log"; do kill -0 $!; sleep 0.2; done
}

close() {
  [ -n "${terminals[$1]:-}" ] || return 0
  kill "${terminals[$1]}"
  wait "${terminals[$1]}"
  unset "terminals[$1]"
}

# Commands that run until Ctrl-C get a terminal.
ferrite() {
  case "$*" in
  serve*) terminal serve '\bready\b' ferrite "$@" ;;
  sim*) terminal sim Ctrl-C ferrite "$@" ;;
  "notifications tail"*) terminal tail 'listening' ferrite "$@" ;;
  *) command ferrite "$@" ;;
  esac
}

install_on() { for host; do ssh "$host" 'dpkg --install /source/dist/ferrite_*.deb'; done; }

# install_debs NAME installs what scripts/test-deps has downloaded, and starts no service.
install_debs() {
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
  DEBIAN_FRONTEND=noninteractive apt-get install --allow-downgrades --no-install-recommends /source/bin/debs/"$1"/*.deb >/shared/apt.log 2>&1
}
enroll() { ferrite node enroll "$1" --bmc "$2" --set bmc_port=6230 --bmc-user admin --bmc-password-file pw --wait; }
field() { ferrite node show "$1" -o json | jq -rc ".$2"; }
