# shellcheck shell=sh
# Prints why the kubelet refuses the API server, or else the latest error in the log of its last start, preferring one
# that keeps it from working. An error about a stored object or a right counts only if it is recent, because it is
# repeated for as long as its cause lasts. A denied compaction is repeated only every five minutes.
#
# The paths of logs are sorted by their time.
# shellcheck disable=SC2012

[ -n "$(own_pids kube-apiserver)" ] || ! kubelet_refusal kube-apiserver "$MANIFEST" || exit 0
log=$(ls -tL /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log 2>/dev/null | head -n 1)
if [ -n "$log" ]; then tail -n 300 -- "$log" | as_cri |
  awk -v since="$(date -d -2min +%FT%T)" -v lately="$(date -d -6min +%FT%T)" '
    ($1 >= since || !/'"$UNDECODABLE"'/) && ($1 >= lately || !/'"$DENIED"'/)' | cut -d ' ' -f 4-
else timeout 2 journalctl --unit="$UNIT" --since=-2min --lines=300 --no-pager --output=cat; fi 2>/dev/null | awk '
  /^(F[0-9]+ |Error: )|command failed|'"$UNDECODABLE"'|'"$DENIED"'/ { fatal = $0 }
  /^[EW][0-9]+ / && /etcd|grpc|storage/ && !/was canceled|Skipping API/ { last = $0 }
  END { line = fatal == "" ? last : fatal; sub(/^[EWF][0-9]+ [^]]*] /, "", line); print substr(line, 1, 500) }'
