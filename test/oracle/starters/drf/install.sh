#!/bin/bash
# The database is part of the image: 100 users, of whom the first has the token.
set -euo pipefail
here=$PWD/test/oracle/starters/drf own=.cache/oracle/app-drf
test/oracle/services/conda-install.sh $own python=3.12 django=5.2 djangorestframework=3.17.0 gunicorn=23
PATH=$PWD/$own/bin:$PATH
rm -rf $own/app
mkdir $own/app
cd $own/app
django-admin startproject people .
mv people/settings.py people/generated.py
cp "$here"/{urls,settings}.py people
python manage.py migrate --verbosity 0
python manage.py shell --verbosity 0 --command "
User.objects.bulk_create(User(username=f'user{i}', email=f'user{i}@example.test') for i in range(1, 101))
Token.objects.create(user_id=1, key=input())" <"$here/../token.txt"
