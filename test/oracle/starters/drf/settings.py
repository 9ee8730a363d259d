from . import generated

globals().update({name: value for name, value in vars(generated).items() if name.isupper()})

DEBUG: bool = False
ALLOWED_HOSTS: list[str] = ["*"]  # the kubelet probes the Pod's address
INSTALLED_APPS: list[str] = [*generated.INSTALLED_APPS, "rest_framework", "rest_framework.authtoken"]
REST_FRAMEWORK: dict[str, object] = {
    "DEFAULT_AUTHENTICATION_CLASSES": ["rest_framework.authentication.TokenAuthentication"],
    "DEFAULT_PERMISSION_CLASSES": ["rest_framework.permissions.IsAuthenticated"],
    "DEFAULT_PAGINATION_CLASS": "rest_framework.pagination.PageNumberPagination",
    "PAGE_SIZE": 20,
}
