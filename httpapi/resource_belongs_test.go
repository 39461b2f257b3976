// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARepeatedFilterIsTheUnionOfItsValues(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i, shard := range []string{"a", "b", "c"} {
		id := w.create(`{"driver":"fake-hardware","shard":"` + shard + `"}`)
		w.want(201, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:00:0%d"}`, id, i))
		w.want(201, "POST", "/v1/portgroups", fmt.Sprintf(`{"node_uuid":%q}`, id))
	}
	for _, kind := range []string{"nodes", "ports", "portgroups"} {
		assert.Len(t, w.want(200, "GET", "/v1/"+kind+"?shard=a&shard=b", "").list(kind), 2, kind)
		assert.Contains(t, w.want(200, "GET", "/v1/"+kind+"/detail?shard=a&limit=1&shard=b,c", "").get("next"), "shard=a%2Cb%2Cc")
	}
	assert.Len(t, w.want(200, "GET", "/v1/ports/detail?conductor_groups=&conductor_groups=rack2", "").list("ports"), 3)
}

func TestOnlyTheSystemScopeLinksTheNodesOfDifferentOwners(t *testing.T) { // A6
	t.Parallel()
	c := newCloud(t)
	admin := c.as(sysAdmin)
	create := func(owner string) string {
		return fmt.Sprintf("%q", c.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","owner":"`+owner+`"}`, admin).get("uuid"))
	}
	lessees, owners := create("green-id"), create("blue-id")
	for _, kind := range []string{"volume/connectors", "volume/targets"} {
		assert.Contains(t, c.want(400, "PATCH", "/v1/"+kind+"/"+sharedID, setField("node_uuid", lessees), c.as("admin@green")).text, "same owner")
	}
	const child = `{"driver":"fake-hardware","owner":"green-id","parent_node":"` + sharedID + `"}`
	c.want(403, "POST", "/v1/nodes", child, c.as("admin@green"))
	c.want(403, "PATCH", "/v1/nodes/shared", setField("parent_node", lessees), c.as("admin@green"))

	for _, kind := range []string{"ports", "portgroups"} {
		c.want(200, "PATCH", "/v1/"+kind+"/"+sharedID, setField("node_uuid", owners), c.as("admin@blue"))
		c.want(200, "PATCH", "/v1/"+kind+"/"+sharedID, setField("node_uuid", lessees), admin)
	}
	c.want(201, "POST", "/v1/nodes", child, admin)
	c.want(201, "POST", "/v1/nodes", `{"driver":"fake-hardware","parent_node":`+owners+`}`, admin)
	c.want(200, "PATCH", "/v1/nodes/shared", setField("parent_node", lessees), admin)
}

func TestTheFirstPortOfAGroupIsInItsPhysicalNetwork(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.create(`{"driver":"fake-hardware"}`)
	group := w.want(201, "POST", "/v1/portgroups", fmt.Sprintf(`{"node_uuid":%q,"physical_network":"a"}`, id)).get("uuid")
	port := func(name, network string) string {
		return fmt.Sprintf(`{"node_uuid":%q,"name":%q,"address":"52:54:00:00:00:01","portgroup_uuid":%q,"physical_network":%q}`, id, name, group, network)
	}
	w.want(409, "POST", "/v1/ports", port("wrong", "b"))
	first := w.want(201, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:00:02","portgroup_uuid":%q}`, id, group))
	w.want(409, "POST", "/v1/ports", port("second", "b"))
	w.want(204, "DELETE", fmt.Sprint("/v1/ports/", first.get("uuid")), "")
	w.want(201, "POST", "/v1/ports", port("right", "a"))
	w.want(409, "PATCH", "/v1/ports/right", setField("physical_network", `"b"`))
	w.want(200, "PATCH", fmt.Sprint("/v1/portgroups/", group), setField("physical_network", `"b"`))
	w.want(200, "PATCH", "/v1/ports/right", setField("extra/a", "1"))
}

func TestListsShowTheLinksOfPackedPorts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.create(`{"driver":"fake-hardware"}`)
	link := `{"port_id":"Ethernet7","switch_id":"52:54:00:00:00:ff"}`
	w.want(201, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:00:01","local_link_connection":%s}`, id, link))

	for _, list := range []string{"/detail", "/detail?sort_key=address", "?fields=local_link_connection", "?detail=true&node=" + id} {
		assert.Contains(t, w.want(200, "GET", "/v1/ports"+list, "").text, link, list)
	}
	w.want(400, "GET", "/v1/ports?sort_key=local_link_connection", "") // a search would not see it
}

func TestADescendingListUnpacksFewPorts(t *testing.T) {
	const ports = 300
	w := newWorld(t)
	id := w.create(`{"driver":"fake-hardware"}`)
	for i := range ports {
		w.want(201, "POST", "/v1/ports", fmt.Sprintf(`{"node_uuid":%q,"address":"52:54:00:00:%02d:%02d"}`, id, i/100, i%100))
	}
	allocations := func(query string) float64 {
		return testing.AllocsPerRun(10, func() { w.want(200, "GET", "/v1/ports?limit=2"+query, "") })
	}

	for _, query := range []string{"&sort_dir=desc", "&sort_dir=desc&sort_key=created_at"} {
		assert.Regexp(t, ":02:99.*:02:98", w.want(200, "GET", "/v1/ports?limit=2"+query, "").text)
		assert.Less(t, allocations(query), allocations("")+ports/2, query)
	}
}
