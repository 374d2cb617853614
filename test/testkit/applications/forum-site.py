"""A Django site with django-machina. Arguments: FOLDER, then `fill`, which prints the pages and feeds, or a command of Django."""
import json
import sys

import django
from django.conf import settings
from machina import MACHINA_MAIN_STATIC_DIR, MACHINA_MAIN_TEMPLATE_DIR

folder, *command = sys.argv[1:]
PARTS = """forum forum_conversation forum_conversation.forum_attachments forum_conversation.forum_polls forum_feeds
    forum_moderation forum_search forum_tracking forum_member forum_permission""".split()
MEMORY = {"BACKEND": "django.core.cache.backends.locmem.LocMemCache"}
settings.configure(
    SECRET_KEY="only-for-this-test",
    ALLOWED_HOSTS=["127.0.0.1"],
    ROOT_URLCONF=__name__,
    USE_TZ=True,
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{folder}/forum.sqlite"}},
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
    INSTALLED_APPS=[
        *(f"django.contrib.{name}" for name in "admin auth contenttypes sessions messages staticfiles".split()),
        *"mptt haystack widget_tweaks machina".split(),
        *(f"machina.apps.{name}" for name in PARTS),
    ],
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
        "machina.apps.forum_permission.middleware.ForumPermissionMiddleware",
    ],
    TEMPLATES=[{
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [MACHINA_MAIN_TEMPLATE_DIR],
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": [
            "django.template.context_processors.request",
            "django.contrib.auth.context_processors.auth",
            "django.contrib.messages.context_processors.messages",
            "machina.core.context_processors.metadata",
        ]},
    }],
    STATIC_URL="/static/",
    STATICFILES_DIRS=[MACHINA_MAIN_STATIC_DIR],
    CACHES={"default": MEMORY, "machina_attachments": MEMORY},
    HAYSTACK_CONNECTIONS={"default": {"ENGINE": "haystack.backends.simple_backend.SimpleEngine"}},
    EMAIL_BACKEND="django.core.mail.backends.dummy.EmailBackend",
    MACHINA_TOPIC_POSTS_NUMBER_PER_PAGE=5,
    MACHINA_FORUM_TOPICS_NUMBER_PER_PAGE=10,
)
django.setup()

# These need the settings.
from django.contrib.auth.models import AnonymousUser, User
from django.contrib.auth.views import LoginView
from django.core.management import call_command, execute_from_command_line
from django.db import transaction
from django.urls import include, path, reverse
from machina.apps.forum.models import Forum
from machina.apps.forum_conversation.models import Post, Topic
from machina.apps.forum_permission.shortcuts import assign_perm

urlpatterns = [
    path("accounts/login/", LoginView.as_view(template_name="admin/login.html")),
    path("", include("machina.urls")),
]


def fill():
    members = [User.objects.create(username=f"member{number}") for number in range(7)]
    for permission in ("can_see_forum", "can_read_forum"):
        assign_perm(permission, AnonymousUser())
    with open(f"{folder}/topics.json") as file:
        articles = json.load(file)
    for article in articles:
        forum, _ = Forum.objects.get_or_create(name=article["category"], type=Forum.FORUM_POST)
        subject = article["title"]
        topic = Topic.objects.create(
            forum=forum, poster=members[0], subject=subject, type=Topic.TOPIC_POST, status=Topic.TOPIC_UNLOCKED
        )
        for poster, text in zip(members, [article["versions"][-1], *article["comments"]]):
            Post.objects.create(topic=topic, poster=poster, subject=subject, content=text)


def pages():
    for forum in Forum.objects.all():
        yield reverse("forum:forum", args=[forum.slug, forum.pk])
    for topic in Topic.objects.all():
        first = reverse("forum_conversation:topic", args=[topic.forum.slug, topic.forum.pk, topic.slug, topic.pk])
        yield first
        if topic.posts.count() > settings.MACHINA_TOPIC_POSTS_NUMBER_PER_PAGE:
            yield f"{first}?page=2"


if command == ["fill"]:
    call_command("migrate", verbosity=0)
    with transaction.atomic():
        fill()
    print(json.dumps({"pages": list(pages()), "feeds": []}))
else:
    execute_from_command_line(["forum", *command])
