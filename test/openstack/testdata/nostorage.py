"""A driver for Cinder that stores nothing. Cinder's own fake driver names no iSCSI target, which a machine needs to boot."""
from cinder.volume import driver


class Driver(driver.VolumeDriver):
    def nothing(self, *args, **kwargs):
        pass

    check_for_setup_error = create_volume = delete_volume = ensure_export = create_export = remove_export = terminate_connection = nothing

    def initialize_connection(self, volume, connector, **kwargs):
        if not connector.get('initiator'):
            raise ValueError(f'the connector names no iSCSI initiator: {connector}')
        return {'driver_volume_type': 'iscsi', 'data': {
            'target_portal': '127.0.0.1:22019', 'target_iqn': f'iqn.2010-10.org.openstack:volume-{volume.id}', 'target_lun': 1,
            'target_discovered': False, 'volume_id': volume.id, 'auth_method': 'CHAP', 'auth_username': 'chap', 'auth_password': 'chap-secret'}}

    def get_volume_stats(self, refresh=False):
        return {'volume_backend_name': 'nothing', 'vendor_name': 'Ferrite', 'driver_version': '1', 'storage_protocol': 'iSCSI',
                'total_capacity_gb': 1000, 'free_capacity_gb': 1000, 'reserved_percentage': 0}
