// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory/wire"
)

// withColumn returns a CSV file of one machine with a further column.
func withColumn(heading, cell string) string {
	return "name,bmc," + heading + "\na1,192.0.2.1," + cell + "\n"
}

func TestADiskHintReachesTheNodeInEveryForm(t *testing.T) {
	const want = `{"root_device":{"serial":"S1234"}}`
	for _, text := range []string{
		withColumn("properties.root_device.serial", "S1234"),
		withColumn("Properties.Root Device.Serial", "S1234"),
		withColumn("properties.root_device", `"{""serial"": ""S1234""}"`),
		withColumn("properties.root_device", `{"Serial": "S1234"}`),
		withColumn("properties.root_device.serial,properties.root_device.wwn", "S1234,"),
		"- {name: a1, bmc: 192.0.2.1, properties.root_device.serial: S1234}",
		"- {name: a1, bmc: 192.0.2.1, properties: {root_device.serial: S1234}}",
		"- {name: a1, bmc: 192.0.2.1, properties: {Root_Device: {serial: S1234}}}",
	} {
		assert.JSONEq(t, want, field(t, "f", text, "properties"), text)
	}
	assert.JSONEq(t, `{"root_device":{"size":">= 400","rotational":"FALSE"}}`,
		field(t, "f", withColumn("instance_info.root_device.size,instance_info.root_device.rotational", ">= 400,FALSE"), "instance_info"))
	assert.JSONEq(t, `{"skip_block_devices":[{"name":"/dev/sdb"}]}`,
		field(t, "f", withColumn("properties.skip_block_devices", `[{"name": "/dev/sdb"}]`), "properties"))
}

func TestTheHintsOfARowReplaceTheDefaultOnes(t *testing.T) {
	records, err := Mapping{}.Read("f", strings.NewReader(withColumn("properties.root_device.serial", "S1")+"b2,192.0.2.2,\n"))
	require.NoError(t, err)
	machines, err := Plan(records, map[string]any{"driver": "ipmi", "bmc_password": "x", "properties.root_device.name": "/dev/sda"}, nil, drivers)
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"root_device": map[string]any{"serial": "S1"}}, machines[0].Body["properties"])
	assert.Equal(t, map[string]any{"root_device": map[string]any{"name": "/dev/sda"}}, machines[1].Body["properties"])
}

func TestADiskHintThatCannotWorkIsNamed(t *testing.T) {
	refused(t, "f.csv", map[string]string{
		withColumn("properties.root_device", "/dev/sdb"):                        `f.csv:2: properties.root_device is the text "/dev/sdb": wanted hints that say what it is, like {"name":"/dev/sdb"}`,
		withColumn("instance_info.root_device", "S1"):                           "instance_info.root_device is the text",
		withColumn("properties.root_device", "{serial: S1}"):                    "properties.root_device: character 2: invalid JSON",
		withColumn("properties.root_device.serail", "S1"):                       `hint "serail" is unknown`,
		withColumn("properties.root_device.size", "400GB"):                      "wanted a whole number of GiB",
		withColumn("properties.root_device.serial", "1.23E+11"):                 "a spreadsheet has rounded",
		withColumn("properties.root_device,properties.root_device.name", "x,y"): "properties.root_device is given twice",
		withColumn("properties.skip_block_devices", "/dev/sdb"):                 "wanted a list",
		withColumn("properties.skip_block_devices.name", "/dev/sdb"):            "wanted a list",
		withColumn("properties.capabilities.boot_mode", "uefi"):                 "is one text",
		withColumn("extra.", "x"):                                               "on both sides of the dot",
	})
	warned(t, "f.csv", map[string]string{
		withColumn("extra.root_device", "/dev/sdb"):           "does not choose a disk",
		withColumn("properties.root_device_hint", "/dev/sdb"): "does not choose a disk",
		withColumn("properties.skip_block_device", "sdb"):     "protects no disk: use properties.skip_block_devices",
		withColumn("extra.skip_block_devices", "/dev/sdb"):    "protects no disk",
	})
}

func TestOnlySettingsAreFolded(t *testing.T) {
	text := withColumn("Extra.rack,Extra.Ticket,extra.net.vlan,driver_info.IPMI_Cipher_Suite,Driver Info.Deploy Kernel", "r07,T1,7,3,http://k")
	assert.JSONEq(t, `{"rack":"r07","Ticket":"T1","net.vlan":"7"}`, field(t, "f", text, "extra"))
	assert.JSONEq(t, `{"ipmi_address":"192.0.2.1","ipmi_username":"admin","ipmi_password":"default","ipmi_cipher_suite":"3","deploy_kernel":"http://k"}`,
		field(t, "f", text, "driver_info"))
	assert.JSONEq(t, `{"example.org/a":1}`, field(t, "f", "- {name: a1, bmc: x, extra: {example.org/a: 1}}", "extra"))
	assert.Equal(t, "driver_info.IPMI_Port", TypedKey("Driver_Info.IPMI_Port"))
	warned(t, "f", map[string]string{
		withColumn("Extra.Rack", "r07"):     "extra.Rack is stored as it is spelled, but Ferrite reads extra.rack",
		withColumn("properties.CPUs", "64"): "but Ferrite reads properties.cpus",
	})
}

func TestADotNestsOnlyWhereFerriteReadsAnObject(t *testing.T) {
	text := withColumn("extra.a,extra.a.b,extra.No.,properties.example.org/team,instance_info.capabilities.boot_mode", "1,2,3,4,uefi")
	assert.JSONEq(t, `{"a":"1","a.b":"2","No.":"3"}`, field(t, "f", text, "extra"))
	assert.JSONEq(t, `{"example.org/team":"4"}`, field(t, "f", text, "properties"))
	assert.JSONEq(t, `{"capabilities":{"boot_mode":"uefi"}}`, field(t, "f", text, "instance_info"))
	warned(t, "f", map[string]string{withColumn("extra.root_device.serial", "S1"): "does not choose a disk"})
}

func TestTwoValuesForOneKeyAreRefused(t *testing.T) {
	refused(t, "f", map[string]string{
		withColumn("driver_info.ipmi_address", "192.0.2.2"):           "driver_info.ipmi_address is given twice",
		withColumn("password,driver_info.ipmi_password", "hunter2,x"): "driver_info.ipmi_password is given twice",
		"- {name: a1, bmc: x, extra: {rack: a}, extra.rack: b}":       "extra.rack is given twice",
	})
}

func TestTheKeysOfADriverAreColumns(t *testing.T) {
	assert.JSONEq(t, `{"redfish_address":"192.0.2.1","redfish_username":"root","redfish_password":"hunter2","redfish_verify_ca":"/only/on/conductors"}`,
		field(t, "f", withColumn("driver,Redfish User,redfish_password,redfish_verify_ca", "redfish,root,hunter2,/only/on/conductors"), "driver_info"))
	assert.JSONEq(t, `{"ipmi_address":"192.0.2.1","ipmi_username":"admin","ipmi_password":"hunter2","ipmi_cipher_suite":"17"}`,
		field(t, "f", withColumn("IPMI Pass,IPMI Cipher Suite", "hunter2,17"), "driver_info"))
	warned(t, "f", map[string]string{
		withColumn("redfish_password", "hunter2"):   "driver ipmi does not log in with redfish_password",
		withColumn("ipmi_ciper_suite", "3"):         "driver_info.ipmi_ciper_suite is no key that the driver reads",
		withColumn("extra.ipmi_cipher_suite", "17"): "is only a note",
		withColumn("ipmi_target_address", "0x82"):   "commands may go to the chassis instead of the blade",
	})
	refused(t, "f", map[string]string{"name,redfish_address\na1,192.0.2.1\n": "the BMC address is in redfish_address, which driver ipmi does not read"})
}

func TestAdviceMakesNoNoteOfASecretOrASetting(t *testing.T) {
	for heading, want := range map[string]string{
		"Root Password":      "seems to hold a secret",
		"BIOS PW":            "seems to hold a secret",
		"Passwort":           "seems to hold a secret",
		"snmp_community":     "seems to hold a secret",
		"Root Device":        "-> properties.root_device",
		"root_device.serial": "-> properties.root_device.serial",
		"Boot Disk":          "properties.root_device.serial",
		"deploy_kernel":      "-> driver_info.deploy_kernel",
		"cpu_arch":           "-> properties.cpu_arch",
	} {
		_, err := planFile(t, "f.csv", withColumn(heading, "x"))
		require.ErrorContains(t, err, want)
		assert.NotContains(t, err.Error(), "extra.", heading)
	}
	refused(t, "f.csv", map[string]string{withColumn("admin_password,room", "hunter2,x"): `map it to extra.room`})
}

func TestASecretThatTheAPIWouldShowGetsAWarning(t *testing.T) {
	warned(t, "f", map[string]string{
		withColumn("extra.redfish_password", "hunter2"):          "f:2: extra.redfish_password seems to hold a secret",
		withColumn("properties.token", "hunter2"):                "properties.token seems to hold a secret",
		withColumn("driver_info.bios_pw", "hunter2"):             "driver_info.bios_pw seems to hold a secret",
		"- {name: a1, bmc: x, extra: {os: {password: hunter2}}}": "extra.os.password seems to hold a secret",
	})
}

func TestTheCheckAppliesTheRulesOfTheDriver(t *testing.T) {
	machine := func(driver, address string) string { return "name,driver,bmc\na1," + driver + "," + address + "\n" }
	for _, driver := range []string{"ipmi", "redfish"} {
		assert.Contains(t, field(t, "f", machine(driver, "192.0.2.1/24"), "driver_info"), `_address":"192.0.2.1"`)
		assert.Contains(t, field(t, "f", machine(driver, "2001:db8::7/64"), "driver_info"), `_address":"2001:db8::7"`)
		refused(t, "f", map[string]string{
			machine(driver, "TBD"):                      `BMC "TBD": wanted the address of the BMC, not a placeholder`,
			machine(driver, "#N/A"):                     "not a placeholder",
			machine(driver, "192.0.2.x"):                "not a placeholder",
			machine(driver, "192.0.2.0/24"):             `BMC "192.0.2.0/24": wanted the address of one BMC`,
			machine(driver, "0.0.0.0"):                  "one host",
			machine(driver, "192.0.2.256"):              `BMC "192.0.2.256"`,
			machine(driver, "https://root:hunter2@bmc"): "the login in bmc_user",
		})
	}
	assert.Contains(t, field(t, "f", machine("redfish", "http://bmc7:8000/proxy/redfish/v1"), "driver_info"), "/proxy/redfish/v1")
	refused(t, "f", map[string]string{
		machine("redfish", "redfish://192.0.2.1/redfish/v1/Systems/1"): "wanted https://192.0.2.1, and /redfish/v1/Systems/1 in redfish_system_id",
		machine("redfish", "redfish-virtualmedia+http://bmc7:8000"):    "wanted http://bmc7:8000",
		machine("redfish", "https://bmc7/redfish/v1/Systems/2"):        "wanted https://bmc7, and /redfish/v1/Systems/2 in",
		machine("redfish", "https://bmc7/restgui/start.html?login"):    "web page",
		machine("redfish", "ftp://bmc7"):                               "Invalid Redfish address ftp://bmc7 set in driver_info/redfish_address. Wanted",
		machine("redfish", "bmc7:70000"):                               "Invalid Redfish address",
		machine("ipmi", "ipmi://192.0.2.1:623"):                        "wanted the host alone",
		machine("ipmi", "bmc..x"):                                      "neither an IP address nor a host name",
		withColumn("bmc_port", "70000"):                                "not a valid port",
		withColumn("password", "hunter2hunter2hunter2"):                "IPMI allows 20",
		withColumn("ipmi_cipher_suite", "0"):                           "cipher suite 0 is not supported",
		withColumn("driver,redfish_auth_type", "redfish,digest"):       "basic, session or auto",
		withColumn("target_raid_config", "{}"):                         "a new node cannot have the field target_raid_config",
	})
}

func TestTheCheckKnowsWhatTheServiceOffers(t *testing.T) {
	offered := []wire.Driver{{Name: "ipmi", Enabled: map[string][]string{"deploy": {"direct"}}}}
	machines, err := planFile(t, "f", "name,bmc,driver,deploy_interface\na1,a,ipmi,direct\nb2,b,ipmi,iscsi\nc3,c,redfish,\n")
	require.NoError(t, err)
	require.NoError(t, CheckOffered(machines[:1], offered))
	assert.Regexp(t, `f:3: deploy_interface "iscsi" is not enabled.*\nf:4: driver "redfish" is not enabled`, CheckOffered(machines, offered).Error())
}

func TestANodeFromIronicIsCopiedAsItIsWithWarnings(t *testing.T) {
	extra, properties := map[string]any{"Rack": "a", "rack": "b"}, map[string]any{"root_device": "/dev/sdb"}
	machines, err := Plan([]Record{{Source: "a1", Origin: &Origin{}, Values: map[string]any{
		"name": "a1", "extra": extra, "properties": properties,
		"driver_info": map[string]any{"ipmi_address": "192.0.2.1", "ipmi_username": "old", "ipmi_protocol_version": "1.5"},
	}}}, defaults, nil, drivers)
	require.NoError(t, err)
	assert.Equal(t, []any{extra, properties}, []any{machines[0].Body["extra"], machines[0].Body["properties"]})
	assert.Equal(t, []string{"a1 old default"}, logins(machines))
	assert.Len(t, Warnings(machines), 3)
}

func TestLoginFlagsOnlyFillWhatIronicLacks(t *testing.T) {
	flags := map[string]any{"bmc_user": "admin", "bmc_password": "default", "bmc_port": "6230"}
	im := &Import{Set: flags, Drivers: []map[string]any{{"name": "ipmi"}}, Nodes: []map[string]any{
		{"name": "a1", "driver": "ipmi", "driver_info": map[string]any{"ipmi_address": "192.0.2.1", "ipmi_username": "own", "ipmi_port": "623"}},
		{"name": "b2", "driver": "ipmi", "driver_info": map[string]any{"ipmi_address": "192.0.2.2"}},
	}}
	records, err := im.Records(nil, drivers)
	require.NoError(t, err)
	machines, err := Plan(records, flags, nil, drivers)
	require.NoError(t, err)
	assert.Equal(t, []string{"a1 own default", "b2 admin default"}, logins(machines))
	assert.Equal(t, []string{"192.0.2.1:623", "192.0.2.2:6230"}, []string{machines[0].BMC, machines[1].BMC})
}

func TestNodeSetAppliesTheRulesOfEnrollment(t *testing.T) {
	for _, row := range []struct {
		key   string
		value any
		want  string // the value as JSON and its warnings, or the error
	}{
		{"properties.root_device", `{"serial": "S1"}`, `{"serial":"S1"}`},
		{"properties.root_device", "/dev/sdb", "is the text"},
		{"properties", json.RawMessage(`{"root_device": {"size": "big"}}`), "a whole number of GiB"},
		{"extra.id", json.RawMessage("12345678901234567891"), "12345678901234567891"},
		{"extra", json.RawMessage(`{"Site": "a"}`), `{"Site":"a"}extra.Site is stored as it is spelled`},
		{"driver_info", json.RawMessage(`{"IPMI_Port": 7}`), `{"IPMI_Port":7}`},
		{"extra.password", "x", `"x"extra.password seems to hold a secret`},
		{"bmc", "192.0.2.1/24", `"192.0.2.1"`},
		{"bmc", "TBD", "not a placeholder"},
		{"bmc_password", "******", "masked"},
	} {
		value, warnings, err := PatchValue(row.key, row.value, "ipmitool", drivers)
		b, _ := json.Marshal(value)
		got := string(b) + strings.Join(warnings, "")
		if err != nil {
			got = err.Error()
		}
		assert.Contains(t, got, row.want)
	}
}
