create table cards (id serial primary key, cents int not null);
insert into cards (cents) values (100), (100);
