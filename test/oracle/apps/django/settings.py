"""A site of Django's own application "flatpages", which keeps its pages in the database."""

import os

SECRET_KEY = "this-protects-nothing-but-a-load-test"
ALLOWED_HOSTS = ["*"]
SITE_ID = 1
ROOT_URLCONF = "django.contrib.flatpages.urls"
INSTALLED_APPS = ["django.contrib.sites", "django.contrib.flatpages"]
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [os.path.dirname(__file__)],
    }
]
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "postgresql",
        "NAME": os.environ["POSTGRES_USER"],
        "USER": os.environ["POSTGRES_USER"],
        "PASSWORD": os.environ["POSTGRES_PASSWORD"],
        "CONN_MAX_AGE": 600,
    }
}
