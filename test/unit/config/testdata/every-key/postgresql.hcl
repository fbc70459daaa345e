storage "postgresql" {
  connection_url = "postgres://coffer:secret@db:5432/coffer"
  table          = "entries"
  max_parallel   = "4"
  max_entry_size = "2097152"
}

listener "tcp" {
  tls_disable = true
}
