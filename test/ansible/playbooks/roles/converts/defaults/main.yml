attempts: "3"
filter: false
