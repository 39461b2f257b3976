// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
)

func answered(t *testing.T, r *Recorder, path, header, body string) {
	t.Helper()
	var answer http1.Reader
	text := fmt.Sprintf("HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s", header, len(body), body)
	require.NoError(t, answer.Read(strings.NewReader(text), len(body)))
	r.Redfish(&http1.Request{Method: "GET", Target: path}, &answer, nil)
}

func TestWhatNamesAMachineIsReplacedEverywhere(t *testing.T) {
	var r Recorder
	answered(t, &r, "/redfish/v1/Log", "", `{"Members": [
		{"Message": "Disk CZ3047MARK of zeus failed; mail to ann@marker.test from 10.9.8.7, IP:fd00:77::5: sent"},
		{"Message": "Removed a module (Serial Number: OLD99MARK)", "MessageArgs": ["OLD99MARK", "zeus"]},
		{"Message": "Updated to 2.14.1.0 by markeruser"}, {"Message": "Bad login with Marker&pw1"}]}`)
	answered(t, &r, "/redfish/v1/Sessions/a1b2markertoken", "X-Auth-Token: a1b2markertoken\r\nSet-Cookie: id=marker\r\nLocation: https://bmc7.marker.test/redfish/v1/Sessions/a1b2markertoken\r\n", `<p>marker</p>`)
	answered(t, &r, "/redfish/v1/Systems/CZ3047MARK", "", `{"@odata.id": "/redfish/v1/Systems/CZ3047MARK", "SerialNumber": "CZ3047MARK ", "AssetTag": "N/A",
		"Manufacturer": "Dell Inc.", "SKU": "7MARK42", "HostName": "zeus", "FQDN": "bmc7.marker.test", "FirmwareVersion": "2.14.1.0",
		"MACAddress": "AC:1F:6B:77:88:99", "Id": "ac1f6b778899", "Port": "ac-1f-6b-77-88-99", "WWPN": "20:00:00:25:b5:77:88:99", "SubnetMask": "255.255.255.0",
		"Address": "10.9.8.7", "Attributes": {"Users.2.Password": "marker", "SNMP.1.AgentCommunity": "marker", "Peer 10.9.8.7": 1},
		"LicenseKey": {"Value": "marker"}, "BoardSerialNumber": 778899, "Board Serial Number": "MARK1", "PartNumber": "KR-0WPR17-SSK00-1B3-MARK-A00",
		 "Image": "cifs://ann:marker@nas/a.iso", "Members@odata.count": 1}`)
	f := r.File(Origin{Host: "bmc7.marker.test", User: "markeruser", Password: "Marker&pw1", Settings: map[string]string{
		"redfish_system_id": "/redfish/v1/Systems/CZ3047MARK", "ipmi_hex_kg_key": "778899",
	}}, []string{"could not reach bmc7 at 10.9.8.7"})

	var text bytes.Buffer
	require.NoError(t, f.Write(&text))
	for _, marker := range []string{"mark", "zeus", "10.9.8.7", "fd00", "778899", "77:88:99", "77-88-99", "bmc7", "nas", "ann"} {
		assert.NotContains(t, strings.ToLower(text.String()), marker)
	}
	system, log := resource.Object(f.Redfish[2].Body), resource.Object(f.Redfish[0].Body).Objects("Members")
	serial := system.Text("SerialNumber")
	for _, link := range []string{f.Redfish[2].Path, system.Link(), f.Settings["redfish_system_id"]} {
		assert.Equal(t, "/redfish/v1/Systems/"+serial, link)
	}
	assert.Contains(t, log[0].Text("Message"), "Disk "+serial+" of "+system.Text("HostName")+" failed")
	assert.Contains(t, log[0].Text("Message"), "from "+system.Text("Address")+",")
	assert.Equal(t, strings.ReplaceAll(system.Text("MACAddress"), ":", ""), system.Text("Id"))
	assert.Equal(t, f.Redfish[1].Path, resource.Path(f.Redfish[1].Headers["Location"]))

	for key, kept := range map[string]string{"FirmwareVersion": "2.14.1.0", "SubnetMask": "255.255.255.0", "AssetTag": "N/A", "Members@odata.count": "1"} {
		assert.Equal(t, kept, resource.Text(system[key]))
	}
	assert.Contains(t, log[2].Text("Message"), "2.14.1.0")
}

func TestARecordingIsBounded(t *testing.T) {
	r := Recorder{size: maxRecorded - 1000}
	for i := range 10 {
		answered(t, &r, fmt.Sprint("/", i), "", "{}")
	}
	f := r.File(Origin{}, nil)
	assert.True(t, f.Incomplete)
	assert.Len(t, f.Redfish, 3)
}

func TestAFRUThatIsNotUnderstoodIsBlanked(t *testing.T) {
	header := []byte{1, 0, 0, 0, 1, 0, 0, 0xfe}
	for name, area := range map[string]string{"a wrong checksum": "\x01\x02\x00\xc6MARKER\xc1\x00\x00\x00\x00\x00", "no length": "\x01\x00\x00\xc4MARK"} {
		all := []IPMI{{Bytes{netStorage, cmdReadFRU, 0, 0, 0, 32}, append(append(Bytes{0, 32}, header...), area+"MARKER"...)}}
		newMasker(Origin{}).maskFRU(all)
		assert.NotContains(t, string(all[0].Answer), "MARK", name)
		assert.Equal(t, area[:2], string(all[0].Answer[10:12]), name)
	}
}

func TestLoadRefusesOtherFiles(t *testing.T) {
	for text, want := range map[string]string{
		``:                               "wanted a file from",
		`{"nodes": []}`:                  "holds no recording",
		`{"format": 2, "redfish": 1}`:    "use a newer Ferrite",
		`{"format": 1, "redfish": [{}]}`: "has status 0",
		`{"format": 1, "ipmi": [{"request": "zz"}]}`: "invalid byte",
	} {
		name := filepath.Join(t.TempDir(), "a.json")
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
		_, err := Load(name)
		assert.ErrorContains(t, err, want, text)
	}
}

func TestSecretsAndNamesInVendorsFormsAreRemoved(t *testing.T) {
	const ordinary = `{"Bypass": "Enabled", "MemTestPass": "Full", "SPIN": "Up", "Version": "0a01.0b02.0003", "Build": "2024.0101.1200", "Digest": "abcdef123456",
		"Pair": {"Name": "Mode", "Value": "Fast"}, "Next": "/redfish/v1/Log?token=2", "Odd": "//redfish/v1/Log", "Type": "#Log.v1_0_0.Log",
		"Texts": ["The password was changed.", "The community string is wrong.", "Updated to 0a01.0b02.0003"]}`
	var r Recorder
	answered(t, &r, "/ordinary", "", ordinary)
	answered(t, &r, "/log", "", `{"Members": [{"Message": "Mounted //markfiler/iso user=bob password=MARK1x", "MessageArgs": ["MARK1x"]},
		{"Message": "snmp community MARKtwo"}, {"Message": "Set Pwd: \"a MARK\" and community string MARKthree"},
		{"Message": "MAC b8ce.f6aa.bb13, B8CEF6AABB12 and 0011.2233.4455 at markother.corp.example.org and markfar.example.org."}]}`)
	answered(t, &r, "/system", "", `{"HostName": "zeus.corp.example.org", "MACAddress": "B8:CE:F6:AA:BB:12", "PermanentMACAddress": "00:11:22:33:44:55",
		"Oem": {"Pwd": "MARK", "BindPwd": "MARK", "AdminPass": "MARK", "Credential": "MARK", "PSK": "MARK", "PIN": 778899, "Mac2": "b8cef6aabb11",
		"Pairs": [{"Name": "Password", "Value": "MARK"}, {"Key": "BindPwd", "Value": "MARK"}], "Share": "\\\\markunc\\share"}}`)
	f := r.File(Origin{}, nil)

	var text bytes.Buffer
	require.NoError(t, f.Write(&text))
	for _, marker := range []string{"mark", "778899", "b8ce", "2233", "example.org"} {
		assert.NotContains(t, strings.ToLower(text.String()), marker)
	}
	kept, err := resource.Parse([]byte(ordinary))
	require.NoError(t, err)
	assert.Equal(t, kept, resource.Object(f.Redfish[0].Body))
}

func TestLocationsAndThePathsOfImagesAreRemoved(t *testing.T) {
	var r Recorder
	answered(t, &r, "/chassis", "", `{"Location": {"Info": "mark1;mark2;;;7", "Placement": {"Row": "mark3", "RackOffset": 778899},
		"PostalAddress": {"Name": "mark4", "Location": "mark5"}, "Oem": {"Acme": [{"Cage": "mark6"}]},
		"PartLocation": {"ServiceLabel": "Sled 2"}}, "Drive": {"Location": [{"Info": "Bay 5"}]}}`)
	answered(t, &r, "/slots", "", `{"Members": [{"Image": "https://h:8443/mark7/my mark.iso?mark", "ImageName": "markname.iso"},
		{"Image": "nas:/mark8/a.mark"}, {"Image": "\\\\nas\\mark9\\b.img"}, {"Image": "None"},
		{"Message": "Mounted markname.iso in place of http://h/mark10/old.iso."}]}`)

	var text bytes.Buffer
	require.NoError(t, r.File(Origin{}, nil).Write(&text))
	assert.NotRegexp(t, "mark|778899", text.String())
	for _, kept := range []string{"Sled 2", "Bay 5", "https://host-1/image.iso", "image.img", "None"} {
		assert.Contains(t, text.String(), kept)
	}
}
