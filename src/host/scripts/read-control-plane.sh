# shellcheck shell=sh
# Prints the certificate in each of the files that are given, and how many seconds ago the file was written. A file is
# a certificate or a kubeconfig, whose key is never printed. Then it prints the ID and the age of each component's
# process. It needs own-pids.sh.
section() { printf '== %s %s\n' "$1" "$2"; awk '{ print "|" $0 }'; }
certificate_in() {
  case $1 in
    *.conf) awk '$1 == "client-certificate-data:" { print $2; exit }' "$1" | base64 -d ;;
    *) cat -- "$1" ;;
  esac | sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' | head -c 20000
}
now=$(date +%s)
for file; do
  if [ -r "$file" ]; then
    certificate_in "$file" | section certificate "$file"
    echo "$((now - $(stat -L -c %Y -- "$file")))" | section age "$file"
  elif [ -e "$file" ]; then
    echo "== unreadable $file"
  fi
done
# The kernel keeps only 15 characters of a program's name.
for program in kube-apiserver kube-controller kube-scheduler; do
  pid=$(own_pids "$program" | head -n 1)
  [ -z "$pid" ] || awk 'NR == 1 { up = $1 } NR == 2 { printf "%d %d\n", $1, up - $22 / 100 }' /proc/uptime "/proc/$pid/stat" |
    section process "$program"
done
echo '== end'
