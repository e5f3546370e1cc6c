create role readers;
create role north login password 'north' in role readers;
alter role north set app.tenant = 'north';
create table notes (id serial primary key, tenant text not null, views int not null default 0);
insert into notes (tenant) values ('north'), ('south');
alter table notes enable row level security;
create policy own on notes to readers using (tenant = current_setting('app.tenant'));
grant select, update on notes to readers;
