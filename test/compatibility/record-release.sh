#!/bin/bash
# Records what a release prints and stores, on the head node of a practice cluster of its own:
#
#   test/compatibility/record-release.sh BUILT_CHECKOUT FOLDER [LAB]
#
# FOLDER gets `release`, which replaces the folder of that name here, and `stored`, with samples for new formats.
set -euo pipefail

if [ "$1" != --on-head-node ]; then
  checkout=$1 folder=$2 name=${3:-compat-record}
  lab() { "$checkout/bin/quorate" lab "$1" --name "$name" "${@:2}"; }
  mkdir -p "$folder"
  trap 'lab down' EXIT
  lab up --nodes 3 --platform bcm
  lab exec headnode -- tee /root/record.sh < "$0" > /dev/null
  lab exec headnode -- bash -l /root/record.sh --on-head-node < /dev/null
  lab exec headnode -- tar -c -C /root/made . < /dev/null | tar -x -C "$folder"
  node "$(dirname "$0")/record-surface.ts" "$checkout" > "$folder/release/surface.json"
  exit
fi

output=/root/made/release/output stored=/root/made/stored
mkdir -p $output $stored/{journal,values,cluster-record} /root/site/plays
cd /root/site

newest() { quorate runs --json | sed -n 's/^ *"run": "\(.*\)",$/\1/p' | sed -n 1p; }

# Prints the number of a file's format, which is the first field of its JSON.
format_of() { sed -n '1s/^{"[a-z]*":\([0-9]*\).*/\1/p' "$1"; }

keep_journal() {
  local journal
  journal=/root/.local/state/quorate/runs/$(newest)/journal.jsonl
  cp "$journal" "$stored/journal/$(format_of "$journal")-$1.jsonl"
  # An unfinished run has a second file.
  local values=${journal%/*}/values.jsonl
  [ ! -e "$values" ] || cp "$values" "$stored/values/$(format_of "$journal")-$1.jsonl"
}

# Kills a run when it prints a line that matches, and waits until its lock has expired.
kill_at() {
  quorate run "${@:2}" --json > /tmp/events &
  until grep -qE "$1" /tmp/events; do sleep 0.02; kill -0 $!; done
  kill -KILL $!
  wait $! || true
  while quorate runs | grep running > /dev/null; do sleep 1; done
}

cat > hosts.yml <<'END'
all:
  hosts:
    here: { connection: local }
END
cat > site.yml <<'END'
- hosts: all
  params:
    folder: { type: string }
    gate: { type: string, enum: [none, test, wait], default: none }
  tasks:
    - name: First
      shell: "echo first >> {{ folder }}/log"
      register: first
    - name: Greet
      greeting: { path: "{{ folder }}/motd", text: welcome }
    - name: Test the gate
      command: "test -e {{ folder }}/gate"
      changed_when: false
      when: gate == 'test'
    - name: Wait for the gate
      wait_for: { path: "{{ folder }}/gate", timeout: 60 }
      when: gate == 'wait'
    - name: Last
      shell: "echo last {{ first.rc }} >> {{ folder }}/log"
END
cat > plays/members.yml <<'END'
- hosts: all
  vars:
    leftover: 1
  tasks:
    - command: etcdctl member add node002 --peer-urls=https://node002:2380
    - command: etcdctl member remove 4a336cbcb0bafdc0
    - command: mkdir /var/tmp/drill # quorate-ignore command-for-module: kept as typed
END
cat > quorate.yml <<'END'
rules:
  outside-file: error
  unused-name: error
  late-snapshot: { severity: "off", exclude: ["old/**"] }
exclude: ["charts/**"]
max_warnings: 0
baseline: true
END
quorate new module greeting
quorate new playbook starter
quorate new role helper
quorate lint --write-baseline plays
quorate lint plays
quorate test
cp -r /root/site /root/made/release/site
# The copy of the schemas for editors is long, and no test reads it.
rm -r /root/made/release/site/.schemas

own=(site.yml -i hosts.yml -e folder=/root/site)
quorate run "${own[@]}"
keep_journal own-finished
quorate run "${own[@]}" -e gate=test || true
keep_journal own-failed
quorate runs show "$(newest)" --json > $output/runs-show.json
kill_at '"task-started".*Wait for the gate' "${own[@]}" -e gate=wait
keep_journal own-killed
quorate runs --json > $output/runs.json
quorate inventory --json > $output/inventory.json

cd /root
quorate run snapshot
kill_at '"type":"changing".*"name":"Start node002' extend-to-three -e 'nodes=node001,node002,node003' --yes
keep_journal extend-killed
quorate status --json > $output/status-learner.json || true
quorate resume "$(newest)" --yes
quorate status --json > $output/status-healthy.json
record=/root/.local/state/quorate/clusters/kube-default.json
cp $record "$stored/cluster-record/$(format_of $record).json"
quorate plan remove-member -e node=node003 --simulate --json > $output/plan.json
