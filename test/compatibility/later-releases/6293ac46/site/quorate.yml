rules:
  outside-file: error
  unused-name: error
  late-snapshot: { severity: "off", exclude: ["old/**"] }
exclude: ["charts/**"]
max_warnings: 0
baseline: true
