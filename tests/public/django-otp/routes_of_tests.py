from django.http import HttpResponse
from django.urls import path
from django_otp.views import LoginView

urlpatterns = [
    path("", lambda request: HttpResponse(request.user.get_username())),
    path("login/", LoginView.as_view()),
]
