// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/receipts"
	"ferrite/httpapi/internal/watch"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// resource describes how the API serves a resource kind other than nodes. Zero fields select the common behavior.
type resource[T any] struct {
	path       string // below /v1: "deploy_templates"
	envelope   string // around lists, "" = path
	param      string // of paths: "{template}"
	ident      string // argument reported missing on PATCH and DELETE of the collection; "" = no such routes
	rulePrefix string // of its policy rules, which end in :get, :create, :update and :delete
	since      int    // minimum minor
	old        hidden // error for writes with an older microversion
	oldReads   hidden // error for reads with an older microversion
	patchSince int    // minor since which PATCH is known, 0 = since
	table      *wire.Table[T]
	rules      *inventory.Resource[T]

	fieldsSince int  // minor since which ?fields= is known; 0 = as long as the resource
	detail      bool // there is a /detail
	keyed       bool // its POST honors an Idempotency-Key
	detailSince int  // minor since which ?detail= is known, 0 = 43

	blank func() *T                                         // initial value for POST; nil = the zero value
	check func(r *request, body map[string]any, x *T) error // extra validation of a POST (body) or PATCH (nil); may be nil
	patch func(ops []wire.Op) error                         // rejects invalid operations; nil = only the table does
	find  func(r *request, ident string) (*T, error)        // by an identifier other than its UUID; nil, nil = nothing found
	send  func(r *request, old *T, m node.Msg) (*T, error)  // dispatches a change; nil = Config.Resources
	args  []string                                          // query arguments of lists besides those of paging
	keep  func(r *request, l *listing[T]) error             // narrows a list by args

	// settle applies what a PATCH implies for other fields and returns their names; nil = it implies nothing.
	settle func(r *request, old, want *T) (changed []string, err error)

	// search finds the items of a list faster than a walk over all; may be nil.
	search func(store persistence.Store, after *T, p *paging[T], wanted, fn func(*T) bool)
}

// kind is a resource of any type.
type kind interface {
	routes() []route
	named() named
	watched() watch.Kind
}

// nodesKinds belong to nodes; freeKinds belong to none and need Config.Resources. Both are served, and named by GET /v1.
var (
	nodesKinds = []kind{ports, groups}
	freeKinds  = []kind{chassis, allocations, deployTemplates, runbooks, inspectionRules}
)

func (k *resource[T]) named() named { return named{k.path, k.since} }

// routes returns the resource's routes.
func (k *resource[T]) routes() []route {
	collection, one, name, item := "/"+k.path, "/"+k.path+"/"+k.param, strings.ToLower(k.rules.Title), openapi.Lazy(k.table.Schema)
	all := append(k.listRoutes(route{path: collection, handle: strict(k.list), rank: node.RankBulk}, "List ", k.args...), route{
		method: post, path: collection, rule: k.rule("create"), handle: strict(k.create), rank: node.RankBulk,
		doc: openapi.Call("Create "+name, http.StatusCreated, openapi.Lazy(k.table.CreateSchema), item),

		keyed: k.keyed, replay: k.replay,
	}, route{
		method: get, path: one, rule: k.rule("get"), handle: strict(k.show),
		doc: openapi.OK("Show "+name, item, "fields"),
	}, route{
		method: patch, path: one, rule: k.rule("update"), handle: strict(k.change), target: k.target,
		doc: openapi.Call("Update "+name, http.StatusOK, openapi.Lazy(k.table.PatchSchema), item),
	}, route{
		method: del, path: one, rule: k.rule("delete"), handle: strict(k.delete), target: k.target,
		doc: openapi.NoContent("Delete "+name, nil),
	})
	if k.ident != "" {
		all = append(all, missingIdentRoutes(collection, k.rulePrefix, k.ident)...)
	}
	for i := range all {
		all[i].since, all[i].old = k.since, k.old
		switch all[i].method {
		case get:
			all[i].old = k.oldReads
		case patch:
			all[i].since = max(k.since, k.patchSince)
		}
	}
	return all
}

func (k *resource[T]) rule(action string) *policy.Rule {
	return policy.Must(k.rulePrefix + ":" + action)
}

func (k *resource[T]) listRule() *policy.Rule {
	return cmp.Or(readRulesOf((*T)(nil)).list, k.rule("get"))
}

// listRoutes completes the row of a list of these resources, and adds its /detail if they have one. The summary is prefix and their name.
func (k *resource[T]) listRoutes(list route, prefix string, filters ...string) []route {
	plural := strings.TrimSuffix(strings.ToLower(k.rules.Title), "s") + "s"
	list.method, list.rule, list.doc = get, k.listRule(), listDoc(prefix+plural, cmp.Or(k.envelope, k.path), openapi.Lazy(k.table.Schema), filters...)
	if !k.detail {
		return []route{list}
	}
	return withDetail(list)
}

// byName returns the find function of a resource whose names are unique keys with a prefix.
func byName[T any](prefix string) func(r *request, name string) (*T, error) {
	return func(r *request, name string) (*T, error) {
		k, _ := r.s.cfg.Store.Holder(prefix + name)
		x, _ := persistence.One[T](r.s.cfg.Store, k.ID)
		return x, nil
	}
}

// one looks a resource up by UUID, or through find.
func (k *resource[T]) one(r *request, ident string) (*T, error) {
	if stem, ok := r.jsonStem(ident); ok {
		if x, err := k.one(r, stem); err == nil || wire.IsUUID(stem) {
			return x, err
		}
	}
	id := strings.ToLower(ident)
	if !wire.IsUUID(ident) {
		if k.find == nil {
			return nil, invalid("Expected a UUID but received %s.", ident)
		}
		if x, err := k.find(r, ident); err != nil || x != nil && r.visible(x) {
			return x, err
		}
		id = ""
	}
	if x, ok := persistence.One[T](r.s.cfg.Store, id); ok && r.visible(x) {
		return x, nil
	}
	return nil, refuse(node.NotFound, "%s %s could not be found.", k.rules.Title, ident)
}

func (k *resource[T]) answer(r *request, status int, x *T, fields []*wire.Field[T]) {
	r.validator.tag = versionTag(k.version(x).Version)
	r.json(status, k.table.Append(r.buffer(), &r.view, x, fields))
}

// carry dispatches a message to the component that executes it.
func (k *resource[T]) carry(r *request, rule *policy.Rule, old *T, m node.Msg) (*T, error) {
	err := r.authorizeChange(rule, old)
	if update, ok := m.(inventory.Update[T]); ok && err == nil {
		err = cmp.Or(r.authorizeChange(rule, update.Want), r.guardMove(old, update.Want))
	}
	if err = cmp.Or(err, r.guardMAC(old, m), r.guardSwitchPort(old, m), r.guardWrittenSteps(m)); err != nil {
		return nil, err
	}

	release, err := k.reserve(r, old, m)
	if err != nil {
		return nil, err
	}
	defer release()

	if k.send != nil {
		return k.send(r, old, m)
	}
	return free(r, k.rules, m)
}

// free hands a message to the store of resources that belong to no node.
func free[T any](r *request, rules *inventory.Resource[T], m node.Msg) (*T, error) {
	ctx, cancel := context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
	defer cancel()

	meta := r.s.site.MetaOf(r.sender(), r.who, string(r.ctx.RemoteIP()))
	meta.Minor, meta.If = r.minor(), r.forwardedPrecondition()
	if _, creates := m.(inventory.Create[T]); creates { // the same request may have to delete it again
		meta.Receipt = r.receipt
	}

	done, err := r.s.cfg.Resources.Change(ctx, meta, rules.Change(m))
	x, _ := done.(*T)
	return x, err
}

func (k *resource[T]) create(r *request) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	if err != nil {
		return err
	}
	made, err := k.insert(r, body)
	if err != nil {
		return err
	}
	r.location("/v1/" + k.path + "/" + *k.rules.Head(made).UUID)
	k.answer(r, http.StatusCreated, made, k.table.Detail(r.minor()))
	return nil
}

// decode returns the resource that the body of a POST describes.
func (k *resource[T]) decode(r *request, body map[string]any) (*T, error) {
	x := new(T)
	if k.blank != nil {
		x = k.blank()
	}
	return x, k.table.Create(x, body, r.minor())
}

// insert checks and stores a new resource.
func (k *resource[T]) insert(r *request, body map[string]any) (*T, error) {
	x, err := k.decode(r, body)
	if err != nil {
		return nil, err
	}
	r.defaultOwner(x)
	if err := resolve(r, k.table, x); err != nil {
		return nil, err
	}
	if k.check != nil {
		if err := k.check(r, body, x); err != nil {
			return nil, err
		}
	}

	id := k.rules.Head(x).UUID
	if *id == "" {
		*id = uuid.NewString()
	}
	if r.key != nil {
		r.receipt = r.key.Receipt(receipts.Answer{Location: "/v1/" + k.path + "/" + *id, Created: *id})
	}
	return k.carry(r, k.rule("create"), x, inventory.Create[T]{New: x})
}

func (k *resource[T]) show(r *request) error {
	x, fields, err := pick(r, k.table, k.fieldsSince, func(ident string) (*T, error) { return k.one(r, ident) })
	if err != nil {
		return err
	}
	if nodeUUIDOf(x) != "" { // so far, only its node has been checked
		if err := r.require(r.route.rule, resourceTarget(r.s.cfg.Store, x)); err != nil {
			return err
		}
	}
	k.answer(r, http.StatusOK, x, fields)
	return nil
}

func (k *resource[T]) delete(r *request) error {
	if err := k.remove(r, r.param(0)); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

func (k *resource[T]) remove(r *request, ident string) error {
	x, err := k.one(r, ident)
	if err != nil {
		return err
	}
	_, err = k.carry(r, k.rule("delete"), x, inventory.Delete[T]{UUID: *k.rules.Head(x).UUID})
	return err
}

func (k *resource[T]) list(r *request) error {
	l := k.listing(r)
	if k.keep != nil {
		if err := k.keep(r, &l); err != nil {
			return err
		}
	}
	return l.answer(r)
}

// listing returns the unfiltered list.
func (k *resource[T]) listing(r *request) listing[T] {
	age := func(x *T) (node.Rev, string) { h := k.rules.Head(x); return *h.Created, *h.UUID }
	l := listing[T]{
		table: k.table, envelope: cmp.Or(k.envelope, k.path), since: cmp.Or(k.fieldsSince, k.since), detailSince: k.detailSince, changing: true,
		older: func(a, b *T) int {
			ca, ida := age(a)
			cb, idb := age(b)
			byTime := k.rules.Head(a).CreatedAt.Compare(*k.rules.Head(b).CreatedAt)
			return cmp.Or(cmp.Compare(ca, cb), byTime, strings.Compare(ida, idb))
		},
		id: func(x *T) string { return *k.rules.Head(x).UUID },
		find: func(marker string) (*T, error) {
			if !wire.IsUUID(marker) {
				return nil, invalid("Expected a UUID but received %s.", marker)
			}
			if x, ok := persistence.One[T](r.s.cfg.Store, strings.ToLower(marker)); ok && r.listed(x) {
				return x, nil
			}
			return k.one(r, marker)
		},
		walk: func(after *T, fn func(*T) bool) {
			var created node.Rev
			var id string
			if after != nil {
				created, id = age(after)
			}
			persistence.Each(r.s.cfg.Store, created, id, fn)
		},
	}
	if k.search != nil {
		l.search = func(after *T, p *paging[T], wanted, fn func(*T) bool) {
			k.search(r.s.cfg.Store, after, p, wanted, fn)
		}
	}
	return l
}
