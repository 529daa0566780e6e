#!/bin/sh
# Answers the commands of etcdctl that the script of a schedule uses, for a cluster that the variables describe.
[ -n "$CLUSTER_ID" ] || exit 1
case "$1 $2" in
  'get quorate/identity')
    printf '"ClusterID" : %s\n"MemberID" : 7\n"Revision" : %s\n"RaftTerm" : 2\n' "$CLUSTER_ID" "$REVISION"
    [ -z "$IDENTITY" ] || printf '"Key" : "quorate/identity"\n"ModRevision" : 2\n"Value" : "%s"\n' "$IDENTITY"
    ;;
  'endpoint status') printf '"DBSize" : %s\n"DBSizeInUse" : 1\n' "${DB_SIZE:-4096}" ;;
  'snapshot save') cp "$SNAPSHOT" "$3" ;;
  'member list') echo '7, started, node001, https://127.0.0.1:2380, https://127.0.0.1:2379, false' ;;
  *) exit 1 ;;
esac
