"""Reads, switches and boots simulated machines with sushy. Arguments: CA file, image URL, then the URL of each system."""
import sys
from urllib.parse import urlsplit

import sushy

ca, image, *systems = sys.argv[1:]
for url in map(urlsplit, systems):
    auth = sushy.auth.SessionAuth("admin", "password")
    root = sushy.Sushy(f"https://{url.netloc}", auth=auth, verify=ca)
    system = root.get_system(url.path)
    assert system.power_state == sushy.PowerState.OFF
    assert system.processors.summary.count == 32
    assert system.bios.attributes["ProcVirtualization"] == "Enabled"
    assert len(system.storage.get_members()[0].drives) == 6
    assert system.chassis[0].thermal.temperatures[0].reading_celsius > 20
    assert system.secure_boot.enabled is False
    system.reset_system(sushy.ResetType.ON)
    system.refresh()
    assert system.power_state == sushy.PowerState.ON
    if system.identity != "Host":  # Debian's sushy is older than the settings object and the media parameters of AMI
        system.set_system_boot_options(sushy.BootSource.PXE, enabled=sushy.BootSourceOverrideEnabled.ONCE)
        slots = system.managers[0].virtual_media.get_members()
        next(s for s in slots if sushy.VirtualMediaType.CD in s.media_types).insert_media(image)
    auth.close()
