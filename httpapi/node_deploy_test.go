// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

const sharedDeploy = "/v1/x/nodes/shared/deploy"

// newImageCloud has the image "os", and the node "shared" is ready for it.
func newImageCloud(t *testing.T, changes ...func(*httpapi.Config)) *cloud {
	c := newCloud(t, func(c *httpapi.Config) {
		c.CacheState = func(string, string) string { return "off" }
		for _, change := range changes {
			change(c)
		}
	})
	c.want(201, "POST", "/v1/x/images", `{"name":"os","url":"file:///os.raw"}`, c.as(sysAdmin))
	c.rewriteShared(func(n *node.Node) {
		n.ProvisionState, n.Interfaces = node.Available, map[string]string{"power": "fake", "deploy": "direct"}
	})
	return c
}

func (c *cloud) rewriteShared(change func(*node.Node)) {
	old, _ := c.store.Node(sharedID)
	n, key := old.Clone(), persistence.Key{Kind: persistence.KindNode, ID: sharedID}
	change(n)
	_, err := c.store.Commit(c.t.Context(), persistence.Tx{
		If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Put: []persistence.Put{{Key: key, Value: n, Uniq: []string{"name/" + n.Name}}},
	})
	require.NoError(c.t, err)
}

func TestNamedImagesArePublicAndBounded(t *testing.T) {
	slow.Costly(t)
	c := newImageCloud(t)
	admin := c.as(sysAdmin)
	assert.Contains(t, c.want(200, "GET", "/v1/x/images", "", c.as("reader@green")).text, "os.raw")
	c.want(403, "POST", "/v1/x/images?replace=true", `{"name":"os","url":"file:///b"}`, c.as("admin@blue"))
	c.want(403, "DELETE", "/v1/x/images/os", "", c.as("admin@blue"))
	for _, fields := range []string{`"url":"oci://ann:hunter2@a/b"`, `"url":"http://a/b"`, `"url":"file:///b","user":"a;b"`, `"url":"/b"`, `"uri":"file:///b"`} {
		assert.NotContains(t, c.want(400, "POST", "/v1/x/images", `{"name":"b",`+fields+`}`, admin).text, "hunter2")
	}
	add := func(i int) answer {
		return c.do("POST", "/v1/x/images", fmt.Sprintf(`{"name":"i%d","url":"file:///%s"}`, i, strings.Repeat("a", 2000)), admin)
	}
	var writers sync.WaitGroup
	for i := range 8 {
		writers.Go(func() { assert.Equal(t, 201, add(i).StatusCode) })
	}
	writers.Wait()
	assert.Equal(t, 9, strings.Count(c.want(200, "GET", "/v1/x/images", "", admin).text, `"name"`))
	for i := range 130 {
		add(i)
	}
	assert.Contains(t, add(130).text, "is full")
	c.want(204, "DELETE", "/v1/x/images/i0", "", admin)
}

func TestDeploymentNeedsTheRightsOfItsParts(t *testing.T) {
	c := newImageCloud(t)
	before, lessee := c.store.Applied(), c.as("manager@green")
	c.want(200, "POST", sharedDeploy, `{"image":"os","dry_run":true}`, lessee)
	assert.Contains(t, c.want(403, "POST", sharedDeploy, `{"image":"os","ip":"192.0.2.7/24"}`, lessee).text, "network_data")
	assert.Contains(t, c.want(400, "POST", sharedDeploy, `{"image":"os","root_disk":"sda"}`, lessee).text, "may read its inventory")
	assert.Contains(t, c.want(400, "POST", sharedDeploy, `{"image":"os","rootdisk":"sda"}`, lessee).text, "unknown field")
	assert.Equal(t, before, c.store.Applied())
}

func TestACheckTakesItsNodeAsFreeAndNeedsTheSameRights(t *testing.T) {
	c := newImageCloud(t)
	c.rewriteShared(func(n *node.Node) { n.ProvisionState, n.Maintenance = node.Active, true })
	before, lessee := c.store.Applied(), c.as("manager@green")
	check := "/v1/x/nodes/shared/check/deploy"

	c.want(400, "POST", sharedDeploy, `{"image":"os","dry_run":true}`, lessee)
	c.want(200, "POST", check, `{"image":"os"}`, lessee)
	assert.Contains(t, c.want(400, "POST", check, `{"image":"oss"}`, lessee).text, "no image is named")
	assert.Contains(t, c.want(403, "POST", check, `{"image":"os","ip":"192.0.2.7/24"}`, lessee).text, "network_data")
	c.want(403, "POST", check, `{"image":"os"}`, c.as("reader@green"))
	assert.Equal(t, before, c.store.Applied())
}

// stallingCatalog holds up one reading of the named images once it is armed.
type stallingCatalog struct {
	persistence.Store
	armed           atomic.Bool
	reached, resume chan struct{}
}

func (s *stallingCatalog) Get(k persistence.Key) (persistence.Record, bool) {
	if k == fact.Images.Key() && s.armed.Swap(false) {
		close(s.reached)
		<-s.resume
	}
	return s.Store.Get(k)
}

// stalledDeployment has a deployment of "shared" in its checks. After resume it is refused, because its image does not exist.
func stalledDeployment(t *testing.T, change func(*httpapi.Config)) (c *cloud, resume func()) {
	catalog := &stallingCatalog{reached: make(chan struct{}), resume: make(chan struct{})}
	c = newImageCloud(t, change, func(c *httpapi.Config) { catalog.Store, c.Store = c.Store, catalog })
	catalog.armed.Store(true)
	admin := c.as(sysAdmin)
	var first sync.WaitGroup
	first.Go(func() { assert.Equal(t, 400, c.do("POST", sharedDeploy, `{"image":"none"}`, admin).StatusCode) })
	<-catalog.reached
	return c, func() { close(catalog.resume); first.Wait() }
}

func TestADeploymentWithoutItsTurnChangesNothing(t *testing.T) {
	c, resume := stalledDeployment(t, func(c *httpapi.Config) { c.CommandWait = time.Second })
	defer resume()
	before := c.store.Applied()
	assert.Contains(t, c.want(412, "POST", sharedDeploy, `{"image":"os"}`, c.as(sysAdmin)).text, "still being checked")
	assert.Equal(t, before, c.store.Applied())
}

// watchedMembers reports each time that a request has found its node.
type watchedMembers struct {
	httpapi.Members
	found chan struct{}
}

func (w watchedMembers) Served(n *node.Node) error {
	w.found <- struct{}{}
	return w.Members.Served(n)
}

func TestAWaitingDeploymentKeepsItsNodeThroughARename(t *testing.T) {
	found := make(chan struct{}, 16)
	c, resume := stalledDeployment(t, func(c *httpapi.Config) { c.Members = watchedMembers{c.Members, found} })
	for len(found) > 0 {
		<-found
	}
	admin, second := c.as(sysAdmin), make(chan answer, 1)
	go func() { second <- c.do("POST", sharedDeploy, `{"image":"none"}`, admin) }()
	<-found
	c.rewriteShared(func(n *node.Node) { n.Name = "renamed" })
	resume()
	assert.Contains(t, (<-second).text, "Cannot deploy renamed")
}

func TestDeploymentNeedsOnlyIronicsAccessRules(t *testing.T) {
	c := newImageCloud(t)
	const patch, provision, body = "PATCH /v1/nodes/*", "PUT /v1/nodes/*/states/provision", `{"image":"os"}`
	c.want(401, "POST", sharedDeploy, body, c.limited(patch))
	c.want(401, "POST", sharedDeploy, body, c.limited(patch, "PUT /v1/nodes/private/states/provision"))
	assert.Contains(t, c.want(403, "POST", sharedDeploy, body, c.limited(provision)).text, "no access rule for PATCH")
	assert.Contains(t, c.want(403, "POST", sharedDeploy, body, c.limited(patch, "POST /v1/x/**")).text, "no access rule for PUT")
	c.want(202, "POST", sharedDeploy, body, c.limited(patch, provision))
}

func TestAValueOfAnotherTypeIsRefusedInTheTermsOfJSON(t *testing.T) {
	c := newImageCloud(t)
	for member, want := range map[string]string{
		`"ssh_keys":["ssh-ed25519 AAAA"]`: "ssh_keys has the wrong type: wanted string, found array.",
		`"vlan":"7"`:                      "vlan has the wrong type: wanted integer, found string.",
		`"installer":true`:                "installer has the wrong type: wanted object, found bool.",
		`"installer":{"reinstall":1}`:     "installer.reinstall has the wrong type: wanted boolean, found number.",
	} {
		assert.Contains(t, c.want(400, "POST", sharedDeploy, `{"image":"os",`+member+`}`, c.as(sysAdmin)).text, want)
	}
}
