// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func referencePage(t *testing.T) string {
	page, err := os.ReadFile("../docs/reference/TERRAFORM.md")
	require.NoError(t, err)
	return string(page)
}

// at follows some keys through a JSON document; nil = one is missing.
func at(value any, keys ...string) any {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	return value
}

type block struct {
	Attributes map[string]struct {
		Type       any
		Computed   bool
		NestedType *block `json:"nested_type"`
	}
}

// allArguments compares the arguments of an instance with a deployment in the OpenAPI document, and with the reference.
func allArguments(t *testing.T, d *demo) {
	onlyAPI := strings.Fields("dry_run assume_drive found fresh seen skip_installed spare_reserved reinstall lessee")
	onlyProvider := strings.Fields("name selector rebuild wait_for_cleaning allow_unchecked user_data_wo user_data_wo_version")
	types := map[any]any{"string": "string", "integer": "number", "boolean": "bool", nil: "string"}

	var api any
	require.NoError(t, d.api.Do(t.Context(), "GET", "/openapi.json", nil, &api))
	var tofu struct {
		Providers map[string]struct {
			Resources map[string]struct{ Block block } `json:"resource_schemas"`
		} `json:"provider_schemas"`
	}
	require.NoError(t, json.Unmarshal([]byte(newFolder(t, d.urls[0], web).run(0, "providers", "schema", "-json")), &tofu))

	var compare func(any, block)
	compare = func(request any, resource block) {
		members, _ := at(request, "properties").(map[string]any)
		require.NotEmpty(t, members)
		for name, member := range members {
			switch argument := resource.Attributes[name]; {
			case slices.Contains(onlyAPI, name):
			case argument.NestedType != nil:
				compare(member, *argument.NestedType)
			default:
				assert.NotNil(t, argument.Type, name)
				assert.Equal(t, types[at(member, "type")], argument.Type, name)
			}
		}

		for name, argument := range resource.Attributes {
			assert.Contains(t, referencePage(t), "`"+name+"`")
			if !argument.Computed && !slices.Contains(onlyProvider, name) {
				assert.Contains(t, members, name)
			}
		}
	}
	compare(at(api, "components", "schemas", "Deployment"), tofu.Providers["localhost/ferrite/ferrite"].Resources["ferrite_instance"].Block)
}

func example(t *testing.T, d *demo) {
	f := newFolder(t, d.urls[0], regexp.MustCompile("(?s)```hcl\n(.*?)```").FindStringSubmatch(referencePage(t))[1])
	variables, _ := json.Marshal(map[string]string{"url": d.image.URL, "checksum": d.image.Checksum})
	require.NoError(t, os.WriteFile(f.dir+"/terraform.tfvars.json", variables, 0o600))
	f.apply()
	f.plansNothing()
	assert.NotContains(t, f.run(0, "state", "pull"), "change-me")

	var machines map[string][3]string
	require.NoError(t, json.Unmarshal([]byte(f.run(0, "output", "-json", "machines")), &machines))
	b := machines["db-b"]
	found := d.nodes(t, b[0]+" instance_name=db-b ip=192.0.2.12 mac="+b[1]+` serial=* serial="`+b[2]+`"`)
	require.Len(t, found, 1, b)
	network, _ := json.Marshal(found[0].InstanceInfo["network_data"])
	assert.Contains(t, string(network), `"vlan_id":120`)
	f.destroy()
}

func installer(t *testing.T, d *demo) {
	config := with("image = null", "user_data = null", fmt.Sprintf(`installer = {
		  kernel           = "%sagent.kernel"
		  initrd           = "%[1]sagent.ramdisk"
		  kernel_arguments = "inst.ks=__FERRITE_ANSWER_URL__"
		  answer_file      = "poweroff\n%%post\ncurl __FERRITE_DONE_URL__\n%%end\n"
		  timeout          = 120
		}`, strings.TrimSuffix(d.image.URL, "tiny.raw")))
	f := newFolder(t, d.urls[0], config)
	f.apply()
	f.plansNothing()

	f.write(strings.Replace(config, "= 120", "= 180", 1))
	assert.Contains(t, f.changes(), "0 to add, 1 to change, 0 to destroy")
	f.write(strings.Replace(config, "poweroff", "reboot", 1))
	assert.Contains(t, f.changes(), "The disks of r01n02 will be erased")

	d.ferrite(t, "node", "set", "r01n02", "automated_clean=false")
	assert.Contains(t, f.run(0, "plan", "-destroy"), "The disks of r01n02 will not be erased")
	d.ferrite(t, "node", "set", "r01n02", "automated_clean=true")
	f.destroy()
}
