-- The tables of client.py. Each statement has one line, as `postgres --single` requires.
create table lists (key int primary key, value int[] not null);
create table registers (key int primary key, value int not null);
create table accounts (number int primary key, balance int not null);
insert into accounts select number, 100 from generate_series(1, 8) number;
