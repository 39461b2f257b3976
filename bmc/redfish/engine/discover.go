// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"ferrite/bmc/redfish/resource"
)

const (
	maxMembers  = 4096
	maxPages    = 128
	largeFactor = 4
	maxSystems  = 16 // that are read to find the only one with a Reset action
)

// service is what the engine keeps of a service root.
type service struct {
	systems, sessions, vendor string
	accounts                  string // the account service
	selects                   bool   // $select is supported
}

// discover reads the service root once, without credentials.
func (c *Client) discover(ctx context.Context, prio priority) (*service, error) {
	if s := c.service.Load(); s != nil {
		return s, nil
	}
	root, err := c.direct(ctx, prio, &credential{}, http.MethodGet, c.place.Root)
	if err != nil && !unauthorized(err) { // a proxy may guard even the root
		return nil, err
	}
	s := &service{
		systems: cmp.Or(root.Link("Systems"), c.place.Root+"Systems"), sessions: root.Link("Links", "Sessions"),
		selects: root.Bool("ProtocolFeaturesSupported", "SelectQuery"), vendor: resource.Clip(root.Text("Vendor")),
		accounts: cmp.Or(root.Link("AccountService"), c.place.Root+"AccountService"),
	}
	if s.sessions == "" && root.Has("SessionService") {
		s.sessions = c.place.Root + "SessionService/Sessions"
	}
	c.host.queue.SetSingle(root.Object("ProtocolFeaturesSupported")["MultipleHTTPRequests"] == false) // most BMCs do not say
	if prio == urgent {                                                                               // the power sync needs no more
		c.rememberRoot(root)
	}
	c.service.Store(s)
	return s, nil
}

// Vendor returns the Vendor of the service root. It may be called once a request has succeeded.
func (c *Client) Vendor() string { return c.service.Load().vendor }

// AccountService returns the path of that service. It may be called once a request has been answered.
func (c *Client) AccountService() string { return c.service.Load().accounts }

// Get reads a resource. Its @odata.id is set to the path that was read, and its @odata.etag to the ETag header if there is one.
func (c *Client) Get(ctx context.Context, by Caller, path string) (resource.Object, error) {
	r, err := c.get(ctx, by, path)
	return r.Object, err
}

func (c *Client) get(ctx context.Context, by Caller, path string) (Response, error) {
	r, err := c.Do(ctx, by, Request{Method: http.MethodGet, Path: path, Large: by.Large})
	if err != nil {
		return r, err
	}
	if r.Object == nil {
		return r, fmt.Errorf("GET %s: wanted a resource, found status %d without one", c.url(path), r.Status)
	}
	r.Object["@odata.id"] = path
	if r.ETag != "" {
		r.Object["@odata.etag"] = r.ETag
	}
	return r, nil
}

// Members returns the paths of a collection's members, from all its pages.
func (c *Client) Members(ctx context.Context, by Caller, path string) ([]string, error) {
	all, err := c.Collection(ctx, by, path)
	return all.Links("Members"), err
}

// Collection reads a collection as if it had one page.
func (c *Client) Collection(ctx context.Context, by Caller, path string) (all resource.Object, _ error) {
	members, listed, entries := []any{}, map[string]bool{}, 0
	by.keeps = true
	mostPages, mostMembers := maxPages, maxMembers
	if by.Large {
		mostPages, mostMembers = largeFactor*maxPages, largeFactor*maxMembers
	}
	for next, pages := path, map[string]bool{}; next != ""; {
		if count, _ := all.Number("Members@odata.count"); pages[next] && count > 0 && float64(len(members)) >= count {
			break // the BMC ignores the query of its own link, but nothing is missing
		}
		if pages[next] || len(pages) == mostPages {
			return nil, fmt.Errorf("the pages of collection %s do not end", c.url(path))
		}
		pages[next] = true
		page, err := c.Get(ctx, by, next)
		if err == nil && by.Large {
			err = checkLogPage(page, c.url(next), all == nil)
		}
		if err != nil && all != nil { // not wrapped: callers take a 404 for a collection that does not exist
			return nil, fmt.Errorf("page %d of collection %s cannot be read: %s", len(pages), c.url(path), err.Error())
		} else if err != nil {
			return nil, err
		}
		for _, member := range page.Objects("Members") {
			if at := member.Link(); at == "" || !listed[at] { // pages may overlap
				members, listed[at] = append(members, map[string]any(member)), true
			}
			entries++
		}
		if entries > mostMembers {
			return nil, fmt.Errorf("collection %s has more than %d members", c.url(path), mostMembers)
		}
		if all == nil {
			all = page
		}
		link := cmp.Or(page.Text("Members@odata.nextLink"), page.Text("@odata.nextLink"))
		if next = resolve(next, link); next == "" && link != "" {
			return nil, fmt.Errorf("collection %s links to its next page as %q: wanted a URI", c.url(path), resource.Clip(link))
		}
	}
	all["Members"] = members
	delete(all, "Members@odata.nextLink")
	delete(all, "@odata.nextLink")
	return all, nil
}

// checkLogPage refuses a page that would pass for an empty log, and so end its problems (M2). Some BMCs leave Members out of an empty
// collection, and count 0.
func checkLogPage(page resource.Object, address string, isFirst bool) error {
	count, counted := page.Number("Members@odata.count")
	isEmpty := counted && count == 0
	switch {
	case page.IsError():
		return fmt.Errorf("the BMC answers for %s with an error", address)
	case isFirst && !page.Has("Members") && !isEmpty:
		return fmt.Errorf("collection %s has neither members nor a count of 0", address)
	}
	return nil
}

// resolve returns the path of a link that may be relative to its page, like "?$skip=50"; "" = there is none.
func resolve(page, link string) string {
	base, err := url.Parse(page)
	if err != nil || link == "" {
		return ""
	}
	if strings.HasPrefix(link, "redfish/") { // meant from the root
		link = "/" + link
	}
	u, err := base.Parse(link)
	if err != nil {
		return ""
	}
	return resource.Path(u.String())
}

// System reads the computer system at a path; "" stands for the BMC's only one.
func (c *Client) System(ctx context.Context, by Caller, path string) (resource.Object, error) {
	remembered := path == "" && c.system.Load() != nil
	system, err := c.readSystem(ctx, by, path)
	if remembered && resource.Status(err) == http.StatusNotFound { // a BMC of another make may have taken the address
		return c.readSystem(ctx, by, path)
	}
	return system, err
}

func (c *Client) readSystem(ctx context.Context, by Caller, path string) (resource.Object, error) {
	path, err := c.systemPath(ctx, by, path)
	if err != nil {
		return nil, err
	}
	r, err := c.get(ctx, by, path)
	if resource.Status(err) == http.StatusNotFound {
		c.system.Store(nil)
	}
	if err != nil {
		return nil, err
	}
	c.facts.see(IdentityOf(r.Object))
	return r.Object, by.Pin.compare(r.Object, r.from)
}

// systemPath finds the only system. GPU machines list their baseboard as a second one, which cannot be reset.
func (c *Client) systemPath(ctx context.Context, by Caller, given string) (string, error) {
	if c.service.Load() == nil {
		if _, err := c.login(ctx, by, nil); err != nil {
			return "", err
		}
	}
	if given != "" {
		return given, nil
	}
	if path := c.system.Load(); path != nil {
		return *path, nil
	}
	if path := c.recognized.Load(); path != nil { // this may be another node's, so it is compared each time
		system, err := c.Get(ctx, by, *path)
		if err != nil && !resource.Absent(err) {
			return "", err
		}
		if err == nil && by.recognizes(system) {
			return *path, nil
		}
	}
	return c.searchSystem(ctx, by)
}

func (c Caller) recognizes(system resource.Object) bool {
	return c.Recognizes != nil && c.Recognizes(system)
}

// searchSystem reads the list of systems. One that cannot be read may be the caller's machine, so another is then taken only if the
// caller recognizes it (I2).
func (c *Client) searchSystem(ctx context.Context, by Caller) (string, error) {
	all, err := twiceIfBusy(func() ([]string, error) { return c.Members(ctx, by, c.service.Load().systems) })
	if err != nil {
		return "", err
	}
	if by.priority == urgent {
		c.Remember(c.service.Load().systems, all)
	}
	if len(all) == 1 {
		c.system.Store(&all[0])
		return all[0], nil
	}

	var hosts []resource.Object
	if len(all) <= maxSystems {
		hosts, err = c.readHosts(ctx, by, all)
	}
	switch {
	case len(hosts) == 1 && err == nil:
		c.system.Store(new(hosts[0].Link()))
	case len(hosts) == 1 && by.recognizes(hosts[0]):
		c.recognized.Store(new(hosts[0].Link()))
	default:
		return "", fmt.Errorf("%w. Set redfish_system_id to one of [%s]", cmp.Or(err, ErrSystemCount), resource.Clip(strings.Join(all, ", ")))
	}
	return hosts[0].Link(), nil
}

// readHosts returns those of the readable systems that are machines, and the first failure to read one.
func (c *Client) readHosts(ctx context.Context, by Caller, paths []string) (resettable []resource.Object, unread error) {
	var bootable []resource.Object
	for _, path := range paths {
		o, err := twiceIfBusy(func() (resource.Object, error) { return c.Get(ctx, by, path) })
		switch {
		case unauthorized(err) || AtLogin(err): // more requests could lock the account
			return nil, err
		case err != nil:
			unread = cmp.Or(unread, err)
		case o.IsError():
			unread = cmp.Or(unread, fmt.Errorf("the BMC answers for %s with an error", c.url(path)))
		case o.Action("ComputerSystem.Reset") != "":
			resettable = append(resettable, o)
		case o.Has("Boot"):
			bootable = append(bootable, o)
		}
	}
	if len(resettable) == 0 && unread == nil { // some BMCs hide the actions while the machine starts
		return bootable, nil
	}
	return resettable, unread
}

// twiceIfBusy repeats one reading of a search, unless the BMC has asked for a pause. One that sheds load may never answer all in a row.
func twiceIfBusy[T any](read func() (T, error)) (T, error) {
	found, err := read()
	if resource.Status(err) == http.StatusServiceUnavailable && resource.RetryAfter(err) == 0 && !AtLogin(err) {
		return read()
	}
	return found, err
}

// ErrSystemCount says that a BMC has no machine or several, and the node names none.
var ErrSystemCount = errors.New(`Failed at determining default for "ComputerSystem": System count is not exactly one`)
