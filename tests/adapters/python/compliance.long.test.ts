import { adapterCompliance } from '../compliance.ts';
import { project } from './environments.ts';

adapterCompliance('Python 3.10, Django 4 with its parallel runner, mysqlclient', () =>
  project('django-cards', 'oldest', 'django test --settings settings --parallel 2 cards.tests', 'mysql'),
);

adapterCompliance('Django 6 with its AsyncClient, pytest with xdist and coverage', () =>
  project(
    'django-cards',
    'newest',
    'pytest -p django -p xdist -p pytest_cov -n 2 --cov cards --ds settings cards/async_tests.py',
    'postgres',
  ),
);

adapterCompliance('Python 3.10, unittest, Flask 2, SQLAlchemy 1.4, psycopg2, a random database for each test', () =>
  project('flask-cards', 'oldest', 'unittest', 'postgres', { DRIVER: 'postgresql+psycopg2' }),
);

adapterCompliance('Flask 3 under gevent, PyMySQL, a random database for each test', () =>
  project('flask-cards', 'newest', 'gevent.monkey --module pytest', 'mysql', { DRIVER: 'mysql+pymysql' }),
);

adapterCompliance('Python 3.10, TestClient, a shared session of SQLAlchemy 1.4', () =>
  project('fastapi-cards', 'oldest', 'pytest test_sync.py', 'postgres', { DRIVER: 'postgresql+psycopg2' }),
);

adapterCompliance('ASGITransport, a shared async session of SQLAlchemy 2, asyncpg', () =>
  project('fastapi-cards', 'newest', 'pytest -p asyncio test_async.py', 'postgres', { DRIVER: 'postgresql+asyncpg' }),
);

adapterCompliance('Litestar with its TestClient and its AsyncTestClient', () =>
  project('loop-cards', 'set-ups', 'pytest test_litestar.py', 'postgres'),
);

adapterCompliance('aiohttp with a sub-application, beside a server that stands for a provider', () =>
  project('loop-cards', 'set-ups', 'pytest test_aiohttp.py', 'postgres'),
);

adapterCompliance('Tornado with unittest', () => project('loop-cards', 'set-ups', 'unittest test_tornado', 'postgres'));
