from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.urls import URLPattern, path
from rest_framework import generics, serializers


class Person(serializers.ModelSerializer):
    class Meta:
        model: type[User] = User
        fields: list[str] = ["id", "username", "email", "date_joined"]


def health(request: HttpRequest) -> HttpResponse:
    return HttpResponse("ok")


people: dict[str, object] = {"queryset": User.objects.order_by("id"), "serializer_class": Person}
urlpatterns: list[URLPattern] = [
    path("health", health),
    path("api/users/", generics.ListAPIView.as_view(**people)),
    path("api/users/<int:pk>/", generics.RetrieveAPIView.as_view(**people)),
]
