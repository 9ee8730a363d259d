CREATE DATABASE IF NOT EXISTS tracker;
GRANT ALL ON tracker.* TO team IDENTIFIED BY 'team';
USE tracker;
CREATE TABLE IF NOT EXISTS shop_product (id INT PRIMARY KEY, name TEXT, text TEXT, cents INT);
REPLACE INTO shop_product SELECT seq, CONCAT('cup ', seq), REPEAT(MD5(seq), 22), seq * 7919 % 20011 FROM seq_1_to_500;
