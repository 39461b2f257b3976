"""The parts of cloud.sh that need Python. The first argument names one of the functions below."""
import importlib
import json
import os
import pathlib
import re
import sys

KEYSTONE = 'http://127.0.0.1:22000/v3'
ACCOUNT = f'''auth_type = password
auth_url = {KEYSTONE}
username = \\1
password = secret
project_name = service
user_domain_name = Default
project_domain_name = Default
region_name = RegionOne'''


def configure(templates):
    """Copies the settings to etc, and expands "@common SERVICE", "@account USER", "@database NAME" and "@FOLDER"."""
    templates = pathlib.Path(templates)
    for file in templates.iterdir():
        text = re.sub(r'@common (\w+)', (templates / 'common.conf').read_text().replace('SERVICE', r'\1'), file.read_text())
        text = re.sub(r'@account (\w+)', ACCOUNT, text)
        text = re.sub(r'@database (\w+)', r'connection = mysql+pymysql://cloud:secret@127.0.0.1:22008/\1?charset=utf8', text)
        pathlib.Path('etc', file.name).write_text(text.replace('@FOLDER', os.getcwd()))


def run(module, *args):
    """Runs a program of OpenStack. Debian's launchers are in packages that would set up system services."""
    sys.argv = [module, *args]
    sys.exit(importlib.import_module(module).main())


def ironic(*args):
    """Runs Ironic, and makes it send the agent's token when it lists commands: agents newer than Ironic 21 demand that."""
    importlib.import_module('ironic.cmd.singleprocess')
    from ironic.drivers.modules.agent_client import AgentClient
    url = AgentClient._get_command_url
    AgentClient._get_command_url = lambda self, node: f'{url(self, node)}?agent_token={node.driver_internal_info.get("agent_secret_token")}'
    run('ironic.cmd.singleprocess', *args)


def wsgi(module, factory, port):
    """Serves an application that has no server of its own."""
    import socketserver
    from wsgiref import simple_server
    del sys.argv[1:]

    class Server(socketserver.ThreadingMixIn, simple_server.WSGIServer):
        daemon_threads, request_queue_size = True, 128
    simple_server.make_server('127.0.0.1', int(port), getattr(importlib.import_module(module), factory)(), Server).serve_forever()


def admin(base):
    """Signs in, and returns a function that calls the service at base."""
    from urllib import request  # not at the top: eventlet must patch the standard library before a service uses it

    def send(method, url, body, token=''):
        headers = {'Content-Type': 'application/json', 'X-Auth-Token': token}
        return request.urlopen(request.Request(url, body and json.dumps(body).encode(), headers, method=method), timeout=120)
    name = {'name': 'admin', 'domain': {'id': 'default'}}
    login = {'identity': {'methods': ['password'], 'password': {'user': dict(name, password='secret')}}, 'scope': {'project': name}}
    token = send('POST', KEYSTONE + '/auth/tokens', {'auth': login}).headers['X-Subject-Token']
    return lambda method, path, body=None: json.loads(send(method, f'{base}/{path}', body, token).read() or 'null')


def create(call, kind, **fields):
    return call('POST', kind + 's', {kind: fields})[kind]['id']


def accounts():
    """Creates the services' accounts, the tenant demo and the catalog."""
    call = admin(KEYSTONE)
    roles = {r['name']: r['id'] for r in call('GET', 'roles')['roles']}
    roles['service'] = roles.get('service') or create(call, 'role', name='service')
    for project, users, granted in [('service', 'nova neutron glance placement cinder ironic', 'admin service'), ('demo', 'demo', 'member')]:
        project = create(call, 'project', name=project, domain_id='default')
        for user in users.split():
            user = create(call, 'user', name=user, password='secret', domain_id='default')
            for role in granted.split():
                call('PUT', f'projects/{project}/users/{user}/roles/{roles[role]}')
    for kind, where in dict(image='22001', placement='22002', compute='22003/v2.1', network='22004', baremetal='22005',
                            volumev3='22006/v3/%(project_id)s').items():
        service = create(call, 'service', name=kind, type=kind)
        for interface in 'public', 'internal':
            create(call, 'endpoint', service_id=service, interface=interface, region_id='RegionOne', url='http://127.0.0.1:' + where)


def networks():
    """Creates networks that are only records: there is no switch and no DHCP server."""
    call = admin('http://127.0.0.1:22004/v2.0')
    for i, (name, kind, physical) in enumerate([('provisioning', 'vlan', 1), ('flat', 'flat', 1), ('flat2', 'flat', 2),
                                                ('tenant', 'vlan', 1), ('tenant2', 'vlan', 2)]):
        provider = {'provider:network_type': kind, 'provider:physical_network': f'physnet{physical}'}
        network = create(call, 'network', name=name, shared=name != 'provisioning', **provider)
        create(call, 'subnet', network_id=network, ip_version=4, cidr=f'198.18.{i}.0/24')


if __name__ == '__main__':
    {f.__name__: f for f in (configure, run, ironic, wsgi, accounts, networks)}[sys.argv[1]](*sys.argv[2:])
