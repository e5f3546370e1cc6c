target:
  services: { db: postgres }
  outside: { "127.0.0.1:4010": stub }
