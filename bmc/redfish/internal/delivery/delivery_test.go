// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/node"
)

func parse(t *testing.T, members string) (o object) {
	require.NoError(t, json.Unmarshal([]byte("{"+members+"}"), &o))
	return o
}

func TestChoose(t *testing.T) {
	const (
		simple   = `"Actions":{"#UpdateService.SimpleUpdate":{"target":"/simple"}}`
		tftp     = `"Actions":{"#UpdateService.SimpleUpdate":{"target":"/simple","TransferProtocol@Redfish.AllowableValues":["TFTP"]}}`
		form     = `"MultipartHttpPushUri":"/form"`
		raw      = `"HttpPushUri":"/raw"`
		both     = simple + "," + form
		noTarget = `"Parameters":[{"Name":"ImageURI"}]`
		cray     = `"Parameters":[{"Name":"Targets","AllowableValues":["/other","/e"]}]`
		gigabyte = `"Parameters":[{"Name":"UpdateComponent","AllowableValues":["BMC","BIOS","MB_CPLD"]}]`
		fetched  = `/simple {"ImageURI":"http://h/i",`
	)
	for name, c := range map[string]struct {
		service, info, vendor, component, entry, options string
		noCopy, noURL, shared                            bool
		want                                             string
	}{
		"SimpleUpdate comes first": {service: both + "," + raw, entry: "/e", want: fetched + `"TransferProtocol":"HTTP"}`},
		"multipart before raw":     {service: form + "," + raw, entry: "/e", want: `/form {"Targets":["/e"]}`},
		"raw":                      {service: raw, want: `/raw null`},
		"nothing":                  {want: "neither SimpleUpdate nor an upload"},
		"a vendor's own raw":       {service: raw, vendor: "hpe", want: "neither SimpleUpdate nor an upload"},
		"no URL for the BMC":       {service: both, noURL: true, want: `/form {}`},
		"no URL and no upload":     {service: simple, noURL: true, want: "takes no upload"},
		"no copy":                  {service: form, noCopy: true, want: "the conductor cannot download it"},
		"another protocol":         {service: tftp + "," + form, want: `/form {}`},
		"the BMC may be wrong":     {service: tftp, want: fetched},

		"an entry":                  {service: both, component: "psu0", entry: "/e", want: fetched + `"Targets":["/e"],`},
		"an entry needs the upload": {service: both, info: noTarget, component: "psu0", entry: "/e", want: `/form {"Targets":["/e"]}`},
		"a Dell's image decides":    {service: both, vendor: "dell", component: "psu0", entry: "/e", want: fetched + `"TransferProtocol":"HTTP"}`},
		"given targets":             {service: both, options: `"targets":["/t"],"parameters":{"ForceUpdate":true}`, want: `{"ForceUpdate":true,"ImageURI":"http://h/i","Targets":["/t"],`},
		"targets would be ignored":  {service: simple, info: noTarget, options: `"targets":["/t"]`, want: "cannot carry this request"},
		"no targets":                {service: form, entry: "/e", options: `"targets":[]`, want: `/form {}`},
		"a part of its own":         {service: both, options: `"parameters":{"OemParameters":{}}`, want: `/form {"OemParameters":{}}`},

		"an allowed entry":              {service: simple, info: cray, vendor: "hpe", entry: "/e", want: fetched + `"Targets":["/e"],`},
		"not the system":                {service: simple, info: cray, entry: "/e", shared: true, want: fetched + `"Targets":["/e"],`},
		"an allowed manager":            {service: simple, info: strings.Replace(cray, "/e", "/manager/", 1), component: "bmc", want: `"Targets":["/manager/"]`},
		"only a backup is listed":       {service: both, info: cray, vendor: "lenovo", entry: "/primary", want: fetched + `"TransferProtocol":"HTTP"}`},
		"it may be a neighbour's":       {service: simple, info: cray, shared: true, want: "give targets from /other, /e"},
		"a word for the BIOS":           {service: simple, info: gigabyte, want: fetched + `"TransferProtocol":"HTTP","UpdateComponent":"BIOS"}`},
		"a word for an entry":           {service: both, info: gigabyte, component: "mb_cpld1", entry: "/e", want: `"UpdateComponent":"MB_CPLD"}`},
		"sushy-tools":                   {service: simple, vendor: "sushy emulator", want: fetched + `"Targets":["/system"],`},
		"Supermicro keeps its settings": {service: both, vendor: "supermicro", want: `"PreserveNVRAM":true`},
		"unless they are declined":      {service: both, vendor: "supermicro", options: `"parameters":{"Oem":null}`, want: fetched},

		"bmcweb's BMC":           {service: form, component: "bmc", want: `/form {"@Redfish.OperationApplyTime":"Immediate","Targets":["/manager"]}`},
		"no such time":           {service: form + `,"MultipartHttpPushUri@Redfish.OperationApplyTimeSupport":{"SupportedValues":["OnReset"]}`, component: "bmc", want: `/form {"Targets"`},
		"a Dell does not reboot": {service: form, vendor: "dell", entry: "/e", want: `/form {"@Redfish.OperationApplyTime":"OnReset","Targets":[]}`},
		"a GB200's BIOS":         {service: form, vendor: "nvidia gb200", want: `/form {"Targets":["/redfish/v1/Chassis/HGX_Chassis_0"]}`},
		"Supermicro's options, changed": {
			service: form, vendor: "supermicro", options: `"parameters":{"Oem":{"Supermicro":{"BIOS":{"PreserveME":null,"BackupBIOS":true}}}}`,
			want: `"Oem":{"Supermicro":{"BIOS":{"BackupBIOS":true,"PreserveNVRAM":true,"PreserveSMBIOS":true}}},"Targets":["/system/Bios"]}`,
		},

		"raw with parameters":      {service: raw, options: `"parameters":{"ForceUpdate":true}`, want: "has no parameters"},
		"raw with others' targets": {service: raw + `,"HttpPushUriTargets":["/backup"]`, want: `HttpPushUriTargets ["/backup"]`},
		"raw with those targets":   {service: raw + `,"HttpPushUriTargets":["/backup"]`, options: `"targets":["/backup"]`, want: "/raw null"},
		"raw is reserved":          {service: raw + `,"HttpPushUriTargetsBusy":true`, want: "another client"},
	} {
		t.Run(name, func(t *testing.T) {
			options, err := ParseOptions(parse(t, c.options))
			require.NoError(t, err)
			image := Image{Options: options, Component: cmp.Or(c.component, "bios"), Entry: c.entry, Cached: !c.noCopy}
			if !c.noURL {
				image.URL = "http://h/i"
			}
			r, err := Choose(BMC{Service: parse(t, c.service), ActionInfo: parse(t, c.info), Vendor: strings.Fields(c.vendor), System: "/system", Manager: "/manager", OtherSystems: c.shared}, image)
			if err != nil {
				assert.ErrorContains(t, err, c.want)
				return
			}
			body, _ := json.Marshal(r.Parameters)
			assert.Contains(t, r.Path+" "+string(body), c.want)
		})
	}
}

func TestBadOptions(t *testing.T) {
	for options, want := range map[string]string{
		`"targets":"/a"`:                                          "a list of paths",
		`"targets":["BMC"]`:                                       `the target "BMC"`,
		`"parameters":[]`:                                         "an object as parameters",
		`"parameters":{"ImageURI":"/x"}`:                          "use url",
		`"parameters":{"@Redfish.OperationApplyTime":{}}`:         "wanted Immediate or OnReset",
		fmt.Sprintf(`"parameters":{"Oem":"%0*d"}`, maxOptions, 0): "wanted at most",
	} {
		_, err := ParseOptions(parse(t, options))
		assert.ErrorContains(t, err, want)
	}
}

func TestTheFormOfAMultipartPush(t *testing.T) {
	r := Request{Way: node.MultipartPush, Parameters: parse(t, `"Targets":["/t"],"OemParameters":{"ImageType":"BIOS"}`), MaxSize: 5}
	u, err := r.Upload("http://u:secret@h/dir/a%22%0D%0Ab.bin?sig=secret", strings.NewReader("image"), 5)
	require.NoError(t, err)
	boundary := regexp.MustCompile(`^multipart/form-data; boundary=(\w+)$`).FindStringSubmatch(u.ContentType)
	require.Len(t, boundary, 2, "bmcweb takes no other spelling of %s", u.ContentType)
	assert.Equal(t, `--B
Content-Disposition: form-data; name="UpdateParameters"
Content-Type: application/json

{"Targets":["/t"]}
--B
Content-Disposition: form-data; name="OemParameters"
Content-Type: application/json

{"ImageType":"BIOS"}
--B
Content-Disposition: form-data; name="UpdateFile"; filename="a___b.bin"
Content-Type: application/octet-stream

image
--B--
`, strings.NewReplacer(boundary[1], "B", "\r\n", "\n").Replace(string(u.Head)+"image"+string(u.Tail)))

	_, err = r.Upload("http://h/a.bin", strings.NewReader("images"), 6)
	assert.ErrorContains(t, err, "takes at most 5")
}

func TestTheSoftwareDecidesBeforeTheBrand(t *testing.T) {
	choose := func(names, extension, component string) Request {
		service := parse(t, `"MultipartHttpPushUri":"/form","Oem":{"`+extension+`":{}}`)
		b := BMC{Service: service, Vendor: strings.Fields(names), Software: quirks.OpenBMC}
		r, err := Choose(b, Image{Component: component, Entry: "/e", Cached: true})
		require.NoError(t, err)
		return r
	}

	assert.Equal(t, object{"Targets": []string{hgxChassis}}, choose("supermicro gb nvl", "Nvidia", "bios").Parameters)
	assert.NotContains(t, choose("supermicro gb nvl", "Nvidia", "bmc").Parameters, "Oem")
	assert.Contains(t, choose("supermicro", "Supermicro", "bmc").Parameters, "Oem", "it would lose its settings")
	assert.True(t, choose("dell", "OpenBMC", "bios").ShutDownFirst)

	extended := BMC{Software: quirks.OpenBMC, Service: parse(t, `"Actions":{"Oem":{"#DellUpdateService.Install":{}}}`)}
	assert.Equal(t, "OnReset", extended.habitFor("bios").parameters[applyTime])
}
