# shellcheck shell=sh
# Tests network paths by requesting /version from several URLs in parallel. Each path takes four arguments: the URL,
# the CA, the client certificate and its key. The last three may be empty. For each path, it prints a line with the
# path's number, curl's exit status and curl's output. If the connection failed, the host's address, its hardware
# address and the route to it follow.
#
# If the URLs end in a list of pages, as in #health,metrics, it requests those instead, and does not look into failures.
# For each page, it prints the path's number and the lines that match $WANTED_LINES, each after " | ".
# In the place of the last path, "files", the ID of etcd's process, its database and the directory of its log make it
# print "NUMBER | files intact" unless that process has lost one of its files, and the restarts that are coming.
# It follows lost-files.sh and coming-restarts.sh.
#
# An inner shell expands its own arguments, and the answer of curl is split into words on purpose.
# shellcheck disable=SC2016,SC2034,SC2086

LC_ALL=C; export LC_ALL
# The pages of a path share its connection. A curl before 7.52 does not know --fail-early, and prints nothing.
get_pages() {
  number=0 paths=$(($# / 4)) IFS=,
  while [ "$number" -lt "$paths" ]; do
    url=$1 authority=$2 cert=$3 key=$4
    shift 4
    if [ "$url" = files ]; then
      pid=$authority db=$cert wal=$key
      [ -n "$(unset IFS; open_files | lost_files)" ] || echo "$number | files intact"
      (unset IFS; coming_restarts '')
      break
    fi
    set -- "$@" --next --silent --globoff --noproxy '*' --proto =http,https --max-time 2 --http1.1 --no-sessionid \
      --fail --include --write-out "\\npath $number\\n"
    [ -z "$cert" ] || set -- "$@" --cert "$cert" --key "$key"
    [ -z "$authority" ] || set -- "$@" --cacert "$authority"
    [ -n "$cert$authority" ] || set -- "$@" --insecure
    for page in ${url#*#}; do set -- "$@" --url "${url%#*}/$page"; done
    number=$((number + 1))
  done
  shift
  curl -q --fail-early "$@" | awk -v wanted="$WANTED_LINES" '
    $0 ~ wanted { sub(/\r$/, ""); lines = lines " | " $0 }
    /^path [0-9]+$/ { print $2 lines; lines = "" }'
}
case $1 in *'#'*) get_pages "$@"; exit; esac
# It runs only in a subshell, which curl replaces.
get() {
  exec curl -q --silent --show-error --globoff --noproxy '*' --proto =http,https --max-time 2 --output /dev/null \
    --write-out ' http=%{http_code} address=%{remote_ip}' "$@" --url "$url/version" 2>&1
}
# Starting curl costs several times as much as a connection, so one process makes the first attempt on all paths, and
# prints a line for each. A curl before 7.75 cannot report the result of each transfer. It prints nothing, because it
# does not know --create-file-mode either, which has no other effect here.
get_all() {
  number=0 paths=$(($# / 4))
  while [ "$number" -lt "$paths" ]; do
    url=$1 authority=$2 cert=$3 key=$4
    shift 4
    set -- "$@" --next --globoff --noproxy '*' --proto =http,https --max-time 2 --output /dev/null --http1.1 --no-sessionid \
      --write-out "$number %{exitcode} %{errormsg} http=%{http_code} address=%{remote_ip}\\n" --url "$url/version"
    [ -z "$cert" ] || set -- "$@" --cert "$cert" --key "$key"
    [ -z "$authority" ] || set -- "$@" --cacert "$authority"
    [ -n "$cert$authority" ] || set -- "$@" --insecure
    number=$((number + 1))
  done
  shift
  exec curl -q --silent --create-file-mode 600 --parallel --parallel-immediate "$@" 2>/dev/null
}
# Makes the request with openssl, and sets `code` and `said` as curl would.
get_by_openssl() {
  host=${url#*://}; host=${host%:*}
  case $host in *[!0-9.]*) set -- -verify_hostname "$host" ;; *) set -- -verify_ip "$host" ;; esac
  [ -z "$authority" ] || set -- "$@" -CAfile "$authority"
  said=$(printf 'GET /version HTTP/1.0\r\n\r\n' | timeout 2 openssl s_client -quiet -connect "${url#*://}" \
    -cert "$cert" -key "$key" -pass pass: -verify 9 -verify_return_error "$@" 2>&1)
  case $said in
    *HTTP/1.*) code=0 said='' ;;
    *'verify error'*) code=60 ;;
    *' alert '* | *'unknown protocol'* | *'wrong version number'*) code=35 ;;
    *'nable to load'* | *'Could not '* | *'key values mismatch'*) code=58 ;;
    *) code=2 ;;
  esac
  said=$(printf '%s\n' "$said" | grep -vE '^(depth=|verify (depth|return))' | head -n 1)
}
follow() {
  number=$1 url=$2 authority=$3 cert=$4 key=$5
  # Like etcd, a caller with a certificate and no authority trusts those of the system.
  if [ -n "$cert" ]; then set -- --cert "$cert" --key "$key"; elif [ -n "$authority" ]; then set --; else set -- --insecure; fi
  [ -z "$authority" ] || set -- "$@" --cacert "$authority"
  case $attempts in
    *"$newline$number "*) said=${attempts#*"$newline$number "}; said=${said%%"$newline"*}; code=${said%% *} said=${said#* } ;;
    *) said=$(get --http1.1 "$@"); code=$? ;;
  esac
  # The port for peers speaks only HTTP/1, and one for gRPC alone only HTTP/2. A curl before 7.33 does not know the option.
  case $code in
    2) said=$(get "$@"); code=$? ;;
    1 | 35 | 52 | 55 | 56) again=$(get "$@") && said=$again code=0 ;;
    # A system without any authorities rejects every certificate.
    77) [ -n "$authority" ] || code=60 ;;
  esac
  # A curl that is built with NSS, like that of RHEL 7, cannot use an elliptic key.
  case $code in 35 | 58) [ -z "$cert" ] || case $(curl -q --version) in *' NSS/'*) get_by_openssl; esac; esac
  case $code in 7 | 28 | 60)
    host=${url#*://}; host=${host%:*}; host=${host#"["}; host=${host%]}
    address=$(timeout 1 getent ahosts -- "$host" | awk '{ print $1; exit }')
    # curl reports a handshake that gets no answer like a connection that gets none, and hides the kernel's reason.
    if reason=$(BASH_ENV='' timeout 1.5 bash --norc -c 'exec 3<>"/dev/tcp/$1/$2"' port "$host" "${url##*:}" 2>&1); then said="$said connects"
    else said="$said errno=${reason##*: }"; fi
    # An entry that several neighbours share usually comes from a router that answers for all of them.
    neighbour=$(ip neighbour show 2>/dev/null | awk -v address="$address" '
      $4 == "lladdr" { uses[$5]++; if ($1 == address) { found = $5; isFixed = /PERMANENT/ } }
      END { if (isFixed || uses[found] == 1) print found }')
    said="$said resolved=$address neighbour=$neighbour route=$(ip route get "$address" 2>&1 | head -n 1)"
  esac
  set -f
  set -- $said
  printf '%s %s %.900s\n' "$number" "$code" "$*"
}
newline='
'
attempts=$newline$(get_all "$@")
count=0
while [ $# -ge 4 ]; do
  # Only a path that has failed takes more time, and needs a process of its own.
  case $attempts in
    *"$newline$count 0 "*) follow "$count" "$1" "$2" "$3" "$4" ;;
    *) follow "$count" "$1" "$2" "$3" "$4" & ;;
  esac
  count=$((count + 1))
  shift 4
done
wait
