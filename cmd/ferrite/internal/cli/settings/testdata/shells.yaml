- vendor: acme
  prompt: acme>
  command: console
