# shellcheck shell=sh
# Defines the filter `as_cri`, which gives the lines of a pod's log the format of CRI: time, stream, tag and text. With
# cri-dockerd, the log is a link to a file of Docker, in which each line is a JSON object.
as_cri() {
  awk '!/^[{]"log":"/ { print; next }
    {
      time = $0; sub(/.*"time":"/, "", time); sub(/".*/, "", time)
      text = substr($0, 9); sub(/(\\n)?","stream":"std(out|err)",.*/, "", text)
      count = split(text, parts, /\\\\/)
      for (i = 1; i <= count; i++) {
        gsub(/\\"/, "\"", parts[i]); gsub(/\\t/, "\t", parts[i])
        gsub(/\\u003c/, "<", parts[i]); gsub(/\\u003e/, ">", parts[i]); gsub(/\\u0026/, "\\&", parts[i])
        text = i == 1 ? parts[i] : text "\\" parts[i]
      }
      print time, "stderr", "F", text
    }'
}
