// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"
)

func volumeWith(more map[string]any) (Volume, error) {
	properties := map[string]any{"target_portal": "10.0.0.9:3260", "target_iqn": "iqn.2010-10.org.openstack:v", "target_lun": 10.0}
	maps.Copy(properties, more)
	return ParseVolume(properties)
}

func TestASANScriptHasAllPathsAndLogins(t *testing.T) {
	root, err := volumeWith(map[string]any{
		"target_portals": []any{"san-a:3260", "[fd00::1]:3261"}, "target_iqns": []any{"iqn.a", "iqn.b"}, "target_luns": []any{"1", int64(17)},
		"auth_username": "u", "auth_password": "${x} ||\n",
	})
	require.NoError(t, err)
	data, err := volumeWith(nil)
	require.NoError(t, err)
	require.Equal(t, `#!ipxe
imgfree
set initiator-iqn:hex 69:20:23
set username:hex 75
set password:hex 24:7b:78:7d:20:7c:7c:0a
sanhook --drive 0x80 iscsi:san-a::3260:1:iqn.a iscsi:[fd00::1]::3261:11:iqn.b && goto hooked0 ||
sanunhook --drive 0x80 ||
sanhook --drive 0x80 iscsi:san-a::3260:1:iqn.a && goto hooked0 ||
sanunhook --drive 0x80 ||
sanhook --drive 0x80 iscsi:[fd00::1]::3261:11:iqn.b && goto hooked0 ||
sanunhook --drive 0x80 ||
goto failed
:hooked0
clear username
clear password
sanhook --drive 0x81 iscsi:10.0.0.9::3260:a:iqn.2010-10.org.openstack:v && goto hooked1 ||
sanunhook --drive 0x81 ||
sanhook --drive 0x81 --no-describe iscsi:10.0.0.9::3260:a:iqn.2010-10.org.openstack:v && goto hooked1 ||
sanunhook --drive 0x81 ||
goto failed
:hooked1
set username:hex 75
set password:hex 24:7b:78:7d:20:7c:7c:0a
sanboot --drive 0x80 ||
:failed
echo The iSCSI volume could not be booted. Trying again in 10 seconds.
sanunhook --drive 0x80 ||
sanunhook --drive 0x81 ||
:again
sleep 10
chain --replace http://boot/again || goto again
`, SAN{Initiator: "i #", Volumes: []Volume{root, data}}.script("http://boot/again"))
}

func TestConnectionDataCannotBecomeACommand(t *testing.T) {
	for _, key := range []string{"target_portal", "target_iqn", "target_lun"} {
		for _, value := range []any{"", "a b", "a\nshell", "a\n", "${x}", "a:1||", "-x", "[fe80::1%${x}]:1", -1.0, 1e6, []any{}} {
			_, err := volumeWith(map[string]any{key: value})
			require.ErrorContains(t, err, key, "%q", value)
		}
	}
	_, err := volumeWith(map[string]any{"auth_username": "u", "auth_password": "******"})
	require.ErrorContains(t, err, "masked")
}
