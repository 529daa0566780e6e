#!/bin/sh
# Leaves compiled code for those who cannot write it themselves: other users, and the hosts of the practice cluster.
# The build and the installers run this from dist. Neither command contacts a host, and their results do not matter.
cd "${0%/*}/.." || exit
# This loads the code of status, and stops at the empty recording. It comes first, so that its cache has no code of lint.
bin/quorate status --from /dev/null > /dev/null 2>&1
# The other commands begin with this cache.
bin/quorate lint playbooks/add-member.yml > /dev/null 2>&1
exit 0
