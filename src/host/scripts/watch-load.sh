# shellcheck shell=sh
# Watches a host for WATCH_S seconds, and prints the largest entries of each kind. It follows own-pids.sh.
# - `processor PERCENT PID NAME` and `disk BYTES_PER_SECOND PID NAME`, for all processes of a name, with the busiest one;
# - `running MS` and `waiting MS`, for the time that the threads of etcd had a processor, and waited for one;
# - `client BYTES CONNECTIONS ADDRESS [PROGRAM]`, for the clients of the port $1;
# - `api-client` with the same fields, for the clients of the API server of Kubernetes.

LC_ALL=C; export LC_ALL
counters() {
  cat /proc/[0-9]*/stat; grep -H ^write_bytes /proc/[0-9]*/io; ss -tanpi
  for pid in $(own_pids etcd); do cat "/proc/$pid"/task/*/schedstat; done |
    awk '{ running += $1; waiting += $2 } END { printf "running %.0f\nwaiting %.0f\n", running / 1e6, waiting / 1e6 }'
}
{ counters; sleep "$WATCH_S"; echo again; counters; } 2>/dev/null | awk -v port="$1" -v seconds="$WATCH_S" '
  function growth(key, total) { if (!again) before[key] = total; return total - before[key] }
  function count(kind, pid, total,  key) {
    total = growth(kind pid, total); key = kind SUBSEP names[pid]
    if (total > 0) used[key] += total
    if (total > most[key]) { most[key] = total; busiest[key] = pid }
  }
  function port_of(socket) { sub(/^.*:/, "", socket); return socket }
  $0 == "again" { again = 1; next }
  /^(running|waiting) / { if (growth($1, $2) > 0) print $1, growth($1, $2); next }
  /^[/]proc/ { split($1, path, "/"); count("disk", path[3], $2); next }
  # A name may contain spaces and parentheses. The kernel counts processor time in hundredths of a second.
  /^[0-9]/ {
    name = rest = $0
    sub(/^[^(]*[(]/, "", name); sub(/[)] [^)]*$/, "", name); names[$1] = name
    sub(/^.*[)] /, "", rest); split(rest, fields, " "); count("processor", $1, fields[12] + fields[13]); next
  }
  /^[A-Z]/ {
    split($0, quoted, "\""); socket = $1 == "ESTAB" ? $4 " " $5 : ""
    gsub(/[[](::ffff:)?|[]]|::ffff:/, "", socket)
    if ($1 == "LISTEN" && quoted[2] == "kube-apiserver") kinds[port_of($4)] = "api-client"
    if (socket != "") { programs[socket] = quoted[2]; if (again) bytes[socket] = 0 }
    next
  }
  socket != "" {
    total = 0
    for (i = 1; i <= NF; i++) if ($i ~ /^bytes_(acked|received):/) total += port_of($i)
    total = growth(socket, total); if (again) bytes[socket] = total
  }
  END {
    for (key in used) { split(key, parts, SUBSEP); printf "%s %.0f %d %s\n", parts[1], used[key] / seconds, busiest[key], parts[2] }
    kinds[port] = "client"
    for (socket in bytes) {
      split(socket, ends, " "); kind = kinds[port_of(ends[1])]; program = programs[ends[2] " " ends[1]]
      # Both etcd and the API server are clients of their own process.
      if (kind == "" || program == programs[socket]) continue
      sub(/:[0-9]+$/, "", ends[2]); client = kind SUBSEP ends[2] " " program
      connections[client]++; sums[client] += bytes[socket]
    }
    for (client in sums) { split(client, parts, SUBSEP); printf "%s %.0f %d %s\n", parts[1], sums[client], connections[client], parts[2] }
  }' | sort -k 2,2rn -k 3,3rn | awk 'shown[$1]++ < 3'
