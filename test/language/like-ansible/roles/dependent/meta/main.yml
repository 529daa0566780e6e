dependencies: [unit]
