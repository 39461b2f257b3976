// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/slow"
)

func TestDoctorNamesTheNodesThatCannotBeCleaned(t *testing.T) {
	slow.Costly(t)
	const path, check = "/v1/x/uncleanable", "conductor: next cleaning"
	_, address := conductorWithNodes(t, 2)
	provisionAll(t, "n[1-2]", "manage")
	assert.Equal(t, "ok: its plan finds no problem on 2 nodes", examined(t, address, "")[check])
	assert.Regexp(t, "^warn: not checked", examined(t, without(t, address, path, http.StatusNotFound), "")[check])
	assert.Regexp(t, "^warn: checked only 0 nodes.*403", examined(t, without(t, address, path, http.StatusForbidden), "")[check])

	const pages, perPage = 50, 1000
	large := intercepting(t, address, func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != path {
			return false
		}
		page, _ := strconv.Atoi(r.FormValue("marker"))
		nodes := make([]string, perPage)
		for i := range nodes {
			nodes[i] = fmt.Sprintf(`{"node":"n%d","kind":"protected disks","reason":"IDSDM matches no disk"}`, 2*(page*perPage+i))
		}
		marker := ""
		if page+1 < pages {
			marker = strconv.Itoa(page + 1)
		}
		fmt.Fprintf(w, `{"checked":%d,"marker":%q,"nodes":[%s]}`, perPage, marker, strings.Join(nodes, ","))
		return true
	})
	found := examined(t, large, "")["conductor: cleaning, protected disks"]
	assert.Regexp(t, `^warn: it would fail on 50,?000 nodes: n\[0,2,.*; n0: IDSDM matches no disk$`, found)
	assert.Less(t, len(found), 1000)
}

func TestDoctorNamesTheMachinesThatStandInsLeaveUntouched(t *testing.T) {
	_, address := conductorWithNodes(t, 1)
	const nodes = `{"nodes":[{"name":"n1","driver":"ipmi","deploy_interface":"fake","network_interface":"flat"},
		{"name":"n2","driver":"redfish","deploy_interface":"direct","network_interface":"noop"},
		{"name":"n3","driver":"fake-hardware","deploy_interface":"fake","network_interface":"noop"}]}`
	api := intercepting(t, address, func(w http.ResponseWriter, r *http.Request) bool {
		asked := strings.HasSuffix(r.FormValue("fields"), "network_interface")
		if asked {
			fmt.Fprint(w, nodes)
		}
		return asked
	})
	found := examined(t, api, "")
	assert.Regexp(t, `^warn: .* 1 node: n1$`, found["conductor: untouched disks"])
	assert.Regexp(t, `^ok: .* 1 node: n2$`, found["conductor: untouched switch ports"])
	found = examined(t, api, "[neutron]\nauth_type = none\nendpoint_override = "+address)
	assert.Regexp(t, `^warn: .* 1 node: n2$`, found["conductor: untouched switch ports"])
}
