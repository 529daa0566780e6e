# shellcheck shell=sh
# Prints the pod's state in the format that `EXAMINE_NODE` uses for a systemd unit. A log file that does not belong to
# the running process indicates a failed start, unless etcd was asked to stop.
#
# This is a part of the examination, whose other parts set and read the variables. POD_LOGS is a pattern.
# shellcheck disable=SC2012,SC2015,SC2034,SC2086,SC2154

pid=$(etcd_pids); pid=${pid%%[!0-9]*}
kubelet=$(own_pids kubelet); kubelet=${kubelet%%[!0-9]*}
runtime=$(own_pids containerd); runtime=${runtime%%[!0-9]*}
load=not-found state=inactive changed='' variables=''
[ -z "$file" ] || load=loaded
[ -z "$pid" ] || state=active
[ -z "$pid" ] && [ "$file" = "$ETCD_MANIFEST" ] && state=activating
newest=$(ls -tL $POD_LOGS 2>/dev/null | head -n 1)
has_failed() { [ "$1" != "$SAVED_LOG" ] && [ "$1$state" != "$newest"active ] && ! tail -n 200 -- "$1" | grep -q 'received signal'; }
section unit
printf 'LoadState=%s\nActiveState=%s\nMainPID=%s\nfile=%s\n' "$load" "$state" "$pid" "$file"
[ -z "$pid" ] || awk '{ printf "ActiveEnterTimestampMonotonic=%s0000\n", $22 }' "/proc/$pid/stat"
if [ "$state" = activating ] && [ -n "$newest" ] && has_failed "$newest"; then
  echo 'ended=its container has ended'
  # The kubelet deletes the logs of earlier starts, but numbers them from 0.
  grep -q 'ready to serve client' -- "$newest" || echo "earlier-starts=$(basename -- "$newest" .log)"
fi
# The kubelet logs no failed probe by default. Its trace is a young container that got a signal while the manifest stayed the same
# and this kubelet ran. It counts until the next container has lasted twice as long.
ended=$newest
[ "$state" != active ] || [ -z "$newest" ] || ended=$(ls -tL "$(dirname -- "$newest")"/*.log | sed -n 2p)
if [ "$state" != inactive ] && [ -n "$ended" ] && [ -n "$kubelet" ] && tail -n 200 -- "$ended" | grep -q 'received signal'; then
  { date -d "$(head -n 1 -- "$ended" | as_cri | cut -d ' ' -f 1)" +%s; stat -L -c %Y -- "$ended"; stat -c %Z -- "$file"; date +%s; echo "${uptime% *}"; cut -d ' ' -f 22 "/proc/$kubelet/stat"; } | tr '\n' ' ' |
    awk '{ lasted = $2 - $1; age = $4 - $2; watched = $5 - $6 / 100 }
      $3 <= $1 && lasted < 600 && age < 600 && age < 2 * lasted + 60 && age + 10 < watched { print "ended-after=" lasted }'
fi 2>/dev/null
# Without its manifest, etcd does not start at boot, even if the kubelet does.
if [ "$state" = inactive ]; then echo UnitFileState=disabled; else systemctl show --property=UnitFileState kubelet 2>/dev/null; fi
if command -v containerd >/dev/null && [ -z "$runtime" ] && [ -z "$(own_pids crio)" ]; then
  echo failed-need=containerd.service
  say "$(last_error containerd.service)"
fi
# containerd keeps running without a plugin that it cannot load.
missing_plugin() {
  [ -z "$runtime" ] || timeout 1 journalctl --boot "_PID=$runtime" --no-pager --output=cat 2>/dev/null | head -n 300 |
    grep -m 1 'failed to load plugin.*cri' | sed 's/^time="[^"]*" //' | shorten
}
if [ -z "$kubelet" ]; then
  say "$(last_error kubelet.service)"
  say "$(missing_plugin | sed 's/^/need-error=containerd.service logs: /')"
  systemctl show --property=SubState,LoadState kubelet 2>/dev/null | sed 's/^SubState=/starter-state=/; s/^LoadState=/starter-load=/'
fi
# A new container needs room for its log, its state and its layers. Root may use the blocks that a file system reserves.
for place in /var/log/pods /var/lib/kubelet /var/lib/containerd /run/containerd; do
  timeout 1 df -k --output=size,used,itotal,iavail,target -- "$place" 2>/dev/null
done | awk '$1 ~ /^[1-9][0-9]*$/ && !seen[$5]++ && ($1 - $2 < 64 || ($3 > 0 && $4 < 4)) { print "full-disk=" $1 - $2, $1, ($3 > 0 ? $4 : "Infinity"), $5 }'
arguments=$([ -z "$kubelet" ] || tr '\0' '\n' <"/proc/$kubelet/cmdline")
config=$(printf '%s\n' "$arguments" | sed -n 's/^--config=//p')
[ -n "$kubelet" ] || config=/var/lib/kubelet/config.yaml
[ ! -r "$config" ] || awk '
  function show() { if (name != "") print "starter-setting=kubelet:" name "=" substr(value, 2, 200) }
  /^[a-zA-Z]+:/ { show(); name = substr($1, 1, index($1, ":") - 1); sub(/^[^:]*:/, ""); value = "" }
  NF > 0 && $1 !~ /^#/ { $1 = $1; value = value " " $0 }
  END { show() }' "$config" | grep -vE 'providerID|URLHeader'
if [ "$state" = activating ] && images=$(timeout 2 ctr -n k8s.io images ls -q 2>/dev/null) && [ -n "$images" ]; then
  image=$(sed -n 's/^[ -]*image: *\([^ @]*\)$/\1/p' "$file" | tr -d "\"'" | head -n 1)
  case $images in *"$image"*) ;; *) echo "starter-says=the node lacks its image, $image. Unless that is being pulled, load it or correct $file" ;; esac
fi
# If no container was created, only the runtime and the kubelet can tell why, and the last line printed counts. Lines about an earlier
# kubelet, manifest or container do not.
[ "$state" != activating ] || since=$({ stat -c %Z -- "$file" $newest; date -d -3min +%s; } | sort -n | tail -n 1)
if [ "$state" = activating ] && [ -n "$runtime" ] && [ -n "$kubelet" ]; then
  containers=$(ls /var/log/containers 2>/dev/null | sed -n 's/^etcd-.*-\([0-9a-f]*\)[.]log$/|\1/p' | tr -d '\n')
  # The runtime logs single errors whenever a container ends, so only a second one counts.
  say "$(timeout 1 journalctl "_PID=$runtime" --no-pager --output=cat --since="@$since" --lines=300 2>/dev/null |
    grep -E "level=error.*(etcd$containers)" | grep -vE 'NotFound|not found"$' | sed 1d | tail -n 1 |
    sed 's/^.* level=error /starter-says=containerd reports /; s/\\*"/"/g; s/ *&[A-Za-z]*{.*}//' | shorten)"
  say "$(timeout 1 journalctl "_PID=$kubelet" --no-pager --output=cat --since=-10s --lines=300 2>/dev/null |
    grep 'Skipping pod synchronization' | grep -vE 'completed yet|has yet to' | tail -n 1 | sed 's/^[^]]*] /starter-says=the kubelet reports /' | shorten)"
fi
[ "$state" != activating ] || [ -z "$kubelet" ] ||
  say "$(timeout 1 journalctl "_PID=$kubelet" --no-pager --output=cat --since="@$since" --lines=1500 2>/dev/null |
  grep -E '^[EW].*(etcd-|etcd[.]yaml)' | grep -vE 'CrashLoopBackOff|mirror pod|status for pod|write event|rejected event|Nameserver|context canceled|is missing in .null.' |
  tail -n 1 | sed 's/^[^]]*] /starter-says=the kubelet reports /; s/\\*"/"/g; s/ pod\(UID\)*="[^"]*"//g' | shorten)"
if [ "$state" = activating ] && [ -n "$kubelet" ]; then
  say "$(missing_plugin | sed 's/^/starter-says=containerd reports /')"
  kubelet_refusal etcd "$file" | sed 's/^/starter-says=/'
  curl -q --silent --noproxy '*' --max-time 3 --output /dev/null http://127.0.0.1:10248/healthz
  [ $? != 28 ] || echo 'starter-says=the kubelet does not answer its own health check. If that lasts: systemctl restart kubelet'
fi 2>/dev/null
case $arguments in *--pod-manifest-path* | *--config-dir*) ;; *)
  [ "$state" != activating ] || [ ! -r "$config" ] || grep -qE '^[^#]*staticPodPath.*'"$MANIFESTS"'/?[^a-zA-Z0-9]*$' "$config" ||
    echo "starter-says=the kubelet ignores its manifest. Set staticPodPath to $MANIFESTS in $config, and restart the kubelet"
esac
[ "$file" != "$ETCD_MANIFEST" ] || grep -lsE '^ *component: *"?etcd"?$' "$MANIFESTS"/* | grep -vx "$file" | sed 's/^/copy=/'
journal() {
  case $1 in --lines=????) most=$(($(echo "$1" | tr -dc 0-9) - 200)) ;; *) return ;; esac
  for log in $(log_files); do
    head -n 1 -- "$log" | as_cri | sed 's/ .*/ kubelet F Starting etcd/'
    # The beginning names the members and the data directory.
    [ "$(wc -l <"$log")" -le "$most" ] || head -n 200 -- "$log"
    tail -n "$most" -- "$log"
    ! has_failed "$log" || tail -n 1 -- "$log" | as_cri | sed 's/ .*/ kubelet F Failed with result unknown/'
  done 2>/dev/null | as_cri
}
