production:
  adapter: mysql2
  host: mariadb
  database: redmine
  username: redmine
  password: <%= ENV["DB_PASSWORD"] %>
  pool: <%= ENV.fetch("MAX_THREADS", 5) %>
  encoding: utf8mb4
