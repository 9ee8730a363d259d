# The web interface of the job queue Minion. All its pages and queries come with Minion.
use Mojolicious::Lite;

plugin Minion => {Pg => "postgresql://$ENV{POSTGRES_USER}:$ENV{POSTGRES_PASSWORD}\@postgresql/$ENV{POSTGRES_USER}"};
plugin 'Minion::Admin';
app->start;
