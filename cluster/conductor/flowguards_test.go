// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestFlowsKeepTheirGuards(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		newFlowRig(t, 4, func(c *Config) {
			c.Policy.CleanPriorities = []string{"deploy.erase_devices:0", "deploy.erase_devices_metadata:0"}
		}).together(map[string]func(flowRig){
			"a template needs the node's trait": func(r flowRig) {
				name := r.available(0, "direct")
				r.want(201, "POST", "deploy_templates", `{"name":"CUSTOM_T","steps":[{"interface":"deploy","step":"erase_devices_metadata","args":{},"priority":90}]}`)
				r.set(name, "/instance_info/traits", `["CUSTOM_T","CUSTOM_NO_TEMPLATE"]`)
				r.want(200, "GET", "nodes/"+name+"/validate", "", "lacks that trait")
				r.want(400, "PUT", "nodes/"+name+"/states/provision", `{"target":"active"}`, "add trait")
				r.want(204, "PUT", "nodes/"+name+"/traits/CUSTOM_T", "")
				r.move(name, "active", "", "active")
				r.did(0, "erase_devices_metadata@1 write_image@1")
			},
			"the lookup masks the secrets in URLs": func(r flowRig) {
				name := r.available(1, "direct")
				r.set(name, "/instance_info/image_source", strconv.Quote(strings.Replace(r.url, "://", "://me:hidden@", 1)+"?sig=hidden"))
				r.want(202, "PUT", "nodes/"+name+"/maintenance", "{}")
				r.move(name, "manage", "", "manageable")
				r.set(name, "/automated_clean", "true")
				r.move(name, "provide", "", "clean wait") // where maintenance keeps it
				require.NotContains(r.t, r.want(200, "GET", fmt.Sprint("lookup?addresses=", r.bmcs.MAC(1)), "", "image_source"), "hidden")
			},
			"an agent that does not know the API's version must ask again": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 3)
				r.want(202, "PUT", "nodes/"+name+"/maintenance", "{}")
				r.set(name, "/automated_clean", "true")
				r.move(name, "provide", "", "clean wait")
				q, _ := http.NewRequestWithContext(r.t.Context(), http.MethodGet, r.c.APIURL()+"/v1/lookup?addresses="+r.bmcs.MAC(3), nil)
				q.Header.Set("X-OpenStack-Ironic-API-Version", "1.31")
				res, err := http.DefaultClient.Do(q)
				require.NoError(r.t, err)
				defer res.Body.Close()
				text, _ := io.ReadAll(res.Body)
				require.Contains(r.t, string(text), "1.62 or later")
			},
			"a cleaning that erases nothing says so": func(r flowRig) {
				name := installable(r.t, r.c, r.bmcs, 2)
				r.set(name, "/automated_clean", "true")
				r.move(name, "provide", "", "available")
				r.want(200, "GET", "nodes/"+name+"/history", "", "The disks may keep their data")
			},
		})
	})
}
