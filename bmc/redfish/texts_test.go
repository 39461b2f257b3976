// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"ferrite/bmc"
	"ferrite/node"
)

func stepping(name, args string) action {
	return func(s *sample) error { _, err := s.flow(name, args); return err }
}

func calling(method, args string) action {
	return func(s *sample) error {
		_, err := s.Passthru(s.t.Context(), s.n, method, parse(args), permit)
		return err
	}
}

// Each error begins with the text of spec redfish-driver.md.
func TestIronicTexts(t *testing.T) {
	t.Parallel()
	const (
		wrapped = "Redfish exception occurred. Error: "
		reset   = "HTTP POST BMC/Systems/1/Actions/ComputerSystem.Reset returned code 400. C: No. Extended information: []"
		system  = "Systems/1"
		slot    = "Managers/1/VirtualMedia/2"
	)
	no := refusing(refusalSample{http.StatusBadRequest, parse(`{"error":{"code":"C","message":"No."}}`)})
	validate := func(s *sample) error { return s.validateMediaBoot(s.n) }
	invalid := func(key, value string) string {
		return fmt.Sprintf("Invalid value %q set in driver_info/%s on node U.", value, key)
	}
	update := func(image string) action {
		return stepping("management.update_firmware", `{"firmware_images":[`+image+`]}`)
	}
	for want, actions := range map[string][]action{
		// Section 1: the first failure wins.
		"Missing the following Redfish properties in node U driver_info: ['redfish_address']": {info("redfish_address", nil), info("redfish_system_id", 1), validate},
		"Invalid Redfish address a b set in driver_info/redfish_address on node U":            {info("redfish_address", "a b"), validate},

		invalid("redfish_system_id", "1"):           {info("redfish_system_id", 1), info("redfish_verify_ca", "x"), validate},
		invalid("redfish_verify_ca", "x"):           {info("redfish_verify_ca", "x"), info("redfish_auth_type", "x"), validate},
		invalid("redfish_auth_type", "x"):           {info("redfish_auth_type", "x"), info("redfish_tls_minimum_version", "x"), validate},
		invalid("redfish_tls_minimum_version", "x"): {info("redfish_tls_minimum_version", "x"), validate},
		invalid(keyQuiet, "x"):                      {info(keyQuiet, "x"), validate},
		invalid("config_via_removable", "x"):        {info("config_via_removable", "x"), validate},
		invalid("config_via_floppy", "x"):           {info("config_via_floppy", "x"), validate},
		invalid("external_http_url", "x"):           {info("external_http_url", "x"), validate},
		invalid(keyTransport, "FTP"):                {info(keyTransport, "FTP"), inserting},
		invalid(keyTransport, "NFS"):                {info(keyTransport, "NFS"), validate},

		// Section 2: the look-up does not name the command.
		`Failed at determining default for "ComputerSystem": System count is not exactly one`: {edit("Systems", `{"Members":[]}`), booting("pxe", false)},

		wrapped + "Resource BMC/Systems/9 not found": {info("redfish_system_id", "/redfish/v1/Systems/9"), booting("pxe", false)},
		"Redfish connection failed for node U: Unable to connect to https://": {
			arrange(func(s *sample) { s.n.DriverInfo["redfish_address"] = strings.TrimPrefix(s.url, "http://") }), switching(bmc.On),
		},

		// Section 3.
		reset: {no, switching(bmc.On)},
		wrapped + "Reboot failed for node U when setting power state to power on. Error: " + reset: {
			arrange(func(s *sample) { s.n.Intent = &node.Intent{Target: node.Rebooting} }), no, switching(bmc.On),
		},
		"<nil>": {
			edit(system, `{"PowerState":null}`), refusing(refusalSample{http.StatusConflict, parse(`{"error":{"message":"Server is already powered OFF."}}`)}), switching(bmc.Off),
		},

		// Sections 4 and 5.
		wrapped + "Redfish set boot device failed for node U. Error: HTTP PATCH": {no, booting("pxe", false)},
		wrapped + "Redfish inject NMI failed for node U. Error: " + reset:        {no, switching(bmc.NMI)},
		wrapped + "Configuring secure boot requires UEFI for node U": {
			edit(system, `{"Boot":{"BootSourceOverrideMode":"Legacy"},"SecureBoot":{"@odata.id":"/redfish/v1/S"}}`), edit("S", `{}`),
			func(s *sample) error { return s.SetSecureBoot(t.Context(), s.n, true, permit) },
		},
		"Unknown indicator x for component system of node U": {func(s *sample) error { return s.SetIndicator(t.Context(), s.n, "x@system", "on", permit) }},

		// Section 6.
		"Virtual media mount failed for node U with image https://h/a.iso. Error: HTTP POST": {no, inserting},
		"No suitable virtual media device found for node U to mount image https://h/a.iso":   {edit(slot, `{"MediaTypes":["Floppy"]}`), inserting},
		"The BMC of node U does not allow TransferProtocolType HTTPS": {
			edit(slot, `{"TransferProtocolType@Redfish.AllowableValues":["NFS"]}`), info(keyTransport, "HTTPS"), inserting,
		},

		// Sections 7 to 10.
		"Redfish BIOS apply configuration failed for node U, invalid value for setting(s): a, b": {
			edit("systems/1/bios", `{"Attributes":{"a":1,"b":true}}`),
			stepping("bios.apply_configuration", `{"settings":[{"name":"a","value":"x"},{"name":"b","value":"x"}]}`),
		},
		"Firmware update failed for node U, firmware nfs://h/b. Error: ": {
			edit("T", `{"TaskState":"Killed"}`), stepping("firmware.await_task", `{"task":"/redfish/v1/T","firmware":"nfs://h/b"}`),
		},
		"Firmware update failed for node U, firmware nfs://h/b. Error: Bad image. (Failed": {
			edit("Managers/1/Jobs/JID_1", `{"JobState":"Failed","Message":"Bad image."}`),
			stepping("firmware.await_task", `{"task":"/redfish/v1/Tasks/JID_1","firmware":"nfs://h/b"}`),
		},
		`firmware_images[0] has source "swift"`: {update(`{"url":"swift://h/b"}`)},
		`firmware_images[0] has checksum "x"`:   {update(`{"url":"nfs://h/b","checksum":"x"}`)},
		`firmware_images[0] has a "nfs" URL`:    {update(`{"url":"nfs://h/b","source":"local"}`)},

		"Failed to inspect hardware. Reason: Failed to discover the following properties: ": {stepping("inspect.inspect_hardware", `{}`)},

		// Section 11.
		"Destination x is not a valid URI": {calling("create_subscription", `{"Destination":"x"}`)},
		"id can't be None":                 {calling("get_subscription", `{}`)},
		"EventTypes ['A', 'B'] is not a valid value, allowed values {'Alert'}": {
			edit("", `{"EventService":{"@odata.id":"/redfish/v1/E"}}`), edit("E", `{"EventTypesForSubscription":["Alert"]}`),
			calling("create_subscription", `{"Destination":"snmp://h","EventTypes":["A","B"]}`),
		},
	} {
		s := newSample(t, "hpe")
		_, err := s.run(actions...)
		if got := strings.ReplaceAll(fmt.Sprint(err), s.url+"/redfish/v1", "BMC"); !strings.HasPrefix(got, want) {
			t.Errorf("found  %s\nwanted %s", got, want)
		}
	}
}

func TestGraphicalConsoleNeedsABMC(t *testing.T) {
	t.Parallel()
	s := newSample(t, "ami")
	start := func(s *sample) error { return s.Graphical().Console.StartConsole(t.Context(), s.n, permit) }
	ok(t, start(s))
	equal(t, "APP_INFO", must(s.target(s.n)).appInfo(s.n),
		`{"address":"`+s.url+`","auth_type":"basic","node_uuid":"U","password":"","system_id":null,"username":"","verify_ca":false}`)
	_, err := s.run(info("redfish_system_id", "/redfish/v1/SessionService"), start)
	says(t, err, "does not support console")
}
