production:
  adapter: mysql2
  host: mariadb
  database: redmine
  username: redmine
  password: <%= ENV["DB_PASSWORD"] %>
  encoding: utf8mb4
