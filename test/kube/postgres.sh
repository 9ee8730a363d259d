#!/bin/bash
# postgres.sh FOLDER: adds this machine's PostgreSQL to the root file system in FOLDER. /postgres.sh starts an empty database, as the
# official image does with POSTGRES_HOST_AUTH_METHOD=trust.
set -euo pipefail
root=$1
home=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
home=${home%/bin/postgres}
programs=(/bin/sh "$home"/bin/{postgres,initdb,psql,pg_isready} "$home"/lib/{plpgsql,dict_snowball}.so)
mapfile -t libraries < <(ldd "${programs[@]}" | grep -oP '/\S+(?= \(0x)' | sort -u)
cp -RL --parents "${programs[@]}" "${libraries[@]}" "/usr/share/postgresql/${home##*/}/"{*.bki,*.sql,*.txt,*.sample,timezonesets,tsearch_data} "$root"
mkdir -p "$root"/{etc,tmp,usr/share/zoneinfo,var/run/postgresql} "$root/usr/share/postgresql/${home##*/}/extension"
cp --parents "/usr/share/postgresql/${home##*/}/extension/"plpgsql* "$root"
ln -s "$home/bin" "$root/usr/bin"
echo 'postgres:x:999:999::/tmp:/bin/sh' >"$root/etc/passwd"
cat >"$root/postgres.sh" <<'END'
#!/bin/sh -e
initdb --no-sync --wal-segsize=1 --auth="$POSTGRES_HOST_AUTH_METHOD" /tmp/data
echo "host all all all $POSTGRES_HOST_AUTH_METHOD" >>/tmp/data/pg_hba.conf
exec postgres -D /tmp/data -c listen_addresses='*' -c log_connections=on -c fsync=off
END
chmod -R a+rX "$root"
chmod 755 "$root/postgres.sh"
chmod 1777 "$root/tmp" "$root/var/run/postgresql"
