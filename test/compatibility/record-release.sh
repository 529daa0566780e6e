#!/bin/bash
# Records what a release makes and stores, on the head nodes of two practice clusters of its own, one under BCM and one under systemd:
#
#   test/compatibility/record-release.sh BUILT_CHECKOUT test/compatibility/later-releases/COMMIT [LAB]
#
# record-surface.ts writes surface.json. The folder of a release is never changed once it is committed.
set -euo pipefail

if [ "$1" != --on-head-node ]; then
  lab() { "$checkout/bin/quorate" lab "$1" --name "$name" "${@:2}"; }
  record() {
    lab up --nodes 3 --platform "$@"
    # The hosts' image lacks the programs for off-site copies, so they get those of this machine.
    for program in age age-keygen rclone; do lab exec headnode -- install /dev/stdin "/cm/shared/$program" < "/usr/bin/$program"; done
    lab exec headnode -- tee /root/record.sh < "$0" > /dev/null
    lab exec headnode -- bash -l /root/record.sh --on-head-node "$1" < /dev/null
    lab exec headnode -- tar -c -C /root/made . < /dev/null | tar -x -C "$folder"
    lab down
  }
  checkout=$1 folder=$2 name=${3:-compat-record}
  mkdir -p "$folder"
  cp -r "$checkout/docs/playbook-tests" "$folder/"
  trap 'lab down' EXIT
  record bcm
  record systemd --members 3 --etcd 3.5
  trap - EXIT
  exit
fi

made=/root/made
mkdir -p $made/{runs,output,stored} /root/site/plays
cd /root/site

newest() { quorate runs --json | sed -n 's/^ *"run": "\(.*\)",$/\1/p' | sed -n 1p; }

# Keeps the journal of the newest run, and what `runs show` makes of it.
keep() {
  mkdir "$made/runs/$1"
  cp "/root/.local/state/quorate/runs/$(newest)/journal.jsonl" "$made/runs/$1/"
  quorate runs show "$(newest)" --json > "$made/runs/$1/show.json"
}

# Kills a run when it prints a line that matches, and waits until its lock has expired.
kill_at() {
  quorate run "${@:2}" --json > /tmp/events &
  until grep -qE "$1" /tmp/events; do sleep 0.02; kill -0 $!; done
  kill -KILL $!
  wait $! || true
  while quorate runs | grep running > /dev/null; do sleep 1; done
}

if [ "$2" = systemd ]; then
  cd /root
  stored=$made/stored/systemd
  mkdir -p $stored/{schedule,snapshots,rotation}
  # Copies files from node001, without their directories.
  fetch() { scp -q "node001:$1" "$stored/$2/"; }

  # The first member has the new option and is restarting.
  kill_at '"task-started".*Wait until node00. is healthy' set-options -e '{options: {snapshot-count: 12345}}' --yes
  keep set-options-killed
  quorate resume "$(newest)" --yes

  quorate run schedule-snapshots -e every=12 -e command=/bin/true --yes
  ssh node001 'sleep 1; systemctl start etcd-snapshot-*.service --all'
  fetch '/etc/systemd/system/etcd-snapshot-*' schedule
  fetch '/usr/local/sbin/etcd-snapshot-*' schedule
  fetch '/var/backups/etcd/etcd-*.history' snapshots

  # The keys here and below are those of this practice cluster, which is deleted afterwards.
  for host in headnode node001 node002 node003; do ssh $host cp /cm/shared/{age,age-keygen,rclone} /usr/local/bin; done
  mkdir -p $stored/offsite/schedule
  age-keygen -o $stored/offsite/age.key
  rclone config create offsite alias remote=/cm/shared/offsite
  quorate run schedule-snapshots -e remote=offsite:etcd -e "recipient=$(age-keygen -y $stored/offsite/age.key)" \
    -e rclone_config=/root/.config/rclone/rclone.conf -e remote_keep=10 --yes
  ssh node002 'sleep 1; systemctl start etcd-snapshot-*.service --all'
  fetch '/etc/systemd/system/etcd-snapshot-*' offsite/schedule
  fetch '/usr/local/sbin/etcd-snapshot-*' offsite/schedule
  cp -r /cm/shared/offsite/etcd $stored/offsite/remote

  ssh node003 systemctl stop etcd
  quorate status --record $stored/recording-member-down.json --json > $made/output/status-member-down.json || true
  quorate run start-member -e node=node003 --yes

  quorate run rotate-authority --yes
  keep rotation-begun
  cp -r /etc/ssl/etcd/ssl $stored/rotation/headnode
  for node in node001 node002 node003; do scp -q -r $node:/etc/ssl/etcd/ssl $stored/rotation/$node; done
  find $stored/rotation -name '*~' -delete
  exit
fi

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
link_code=$(quorate doc codes | grep -o 'outside-[a-z]*')
cat > quorate.yml <<END
rules:
  $link_code: error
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
cp -r /root/site $made/site
# The copy of the schemas for editors is long, and no test reads it.
rm -r $made/site/.schemas
cp -r /opt/quorate/playbooks $made/playbooks

own=(site.yml -i hosts.yml -e folder=/root/site)
quorate run "${own[@]}"
keep own-finished
quorate run "${own[@]}" -e gate=test || true
keep own-failed
kill_at '"task-started".*Wait for the gate' "${own[@]}" -e gate=wait
keep own-killed
quorate runs --json > $made/output/runs.json
quorate inventory --json > $made/output/inventory.json

cd /root
quorate run snapshot
keep snapshot-finished
extend=(extend-to-three -e 'nodes=node001,node002,node003')
quorate run "${extend[@]}" || true
keep extend-refused
kill_at '"type":"changing".*"name":"Start node002' "${extend[@]}" --yes
keep extend-killed
quorate status --json > $made/output/status-learner.json || true
quorate resume "$(newest)" --yes
quorate status --json > $made/output/status-healthy.json
quorate status --record $made/stored/recording-anonymized.json --anonymize || true
cp /root/.local/state/quorate/clusters/kube-default.json $made/stored/status-memory.json
ssh node001 'bash -lc "module load etcd/kube-default; etcdctl get quorate/identity --write-out=json"' > $made/stored/identity-key.json
quorate plan remove-member -e node=node003 --simulate --json > $made/output/plan.json

quorate run backup-member -e node=node003 --yes
cp "$(find /cm/shared -path '*/node003/etcd.marker.json')" $made/stored/
quorate run restore-member -e node=node003 --yes --allow voters-down

snapshots=/cm/shared/backup/etcd
if [ -e /opt/quorate/playbooks/schedule-snapshots.yml ]; then
  quorate run schedule-snapshots -e every=12 --yes
  cp /etc/systemd/system/etcd-snapshot-kube-default.{service,timer} /usr/local/sbin/etcd-snapshot-kube-default $made/stored/
  cp $snapshots/etcd-kube-default.nodes $snapshots/etcd-kube-default-*.history $made/stored/
fi

quorate run snapshot
snapshot=$(find $snapshots -maxdepth 1 -type f -name 'etcd-node*[0-9]' -printf '%T@ %p\n' | sort -n | sed -n '$s/.* //p')
quorate run restore-cluster -e nodes=node001,node002,node003 -e "snapshot=$snapshot" -e despite_quorum=true --yes \
  --allow quorum-lost --allow newer-data
cp $snapshots/kube-default.restored.json $made/stored/
cp /root/.local/state/quorate/clusters/kube-default.json $made/stored/status-memory-restored.json
