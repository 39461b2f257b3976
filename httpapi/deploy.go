// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/namedimages"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/hostaddr"
	"ferrite/internal/rootdevice"
	"ferrite/inventory"
	"ferrite/inventory/wire"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/persistence"
)

func deployRoutes() []route {
	image := openapi.Object("name!", "string", "url!", "string", "checksum", "string", "format", "string", "user", "string")
	return []route{{
		method: post, path: "/x/nodes/{node}/deploy", rule: policy.Must("node:set_provision_state"), handle: strict(deployNode), asks: true, rank: node.RankCommand,
		doc: openapi.Call("Deploy an image with SSH keys, root disk and address, or boot an installer", http.StatusAccepted, openapi.For[instance.Request]("Deployment"), openapi.For[instance.Answer]("Deployed")),
	}, {
		method: get, path: "/x/images", rule: policy.Must("image:get"), handle: strict(withCatalog(listImages)),
		doc: openapi.OK("List named images", openapi.For[imageList]("Images")),
	}, {
		method: post, path: "/x/images", rule: policy.Must("image:create"), handle: strict(withCatalog(addImage)),
		doc: openapi.Call("Give an image a name", http.StatusCreated, image, image, "replace"),
	}, {
		method: del, path: "/x/images/{image}", rule: policy.Must("image:delete"), handle: strict(withCatalog(deleteImage)),
		doc: openapi.NoContent("Delete the name of an image", nil),
	}}
}

func withCatalog(handle func(*request, namedimages.Catalog) error) func(*request) error {
	return func(r *request) error {
		if r.s.cfg.NamedImages == nil {
			return errNoRoute
		}
		return handle(r, namedimages.Catalog{Store: r.s.cfg.NamedImages})
	}
}

type imageList struct {
	Conductor string        `json:"conductor"` // whose cache is described
	Images    []listedImage `json:"images"`
}

type listedImage struct {
	instance.Image
	Cache string `json:"cache"`
}

func listImages(r *request, c namedimages.Catalog) error {
	all, err := c.List()
	if err != nil {
		return err
	}
	list := imageList{Conductor: r.s.cfg.Members.Self(), Images: []listedImage{}}
	for _, image := range all {
		list.Images = append(list.Images, listedImage{image, r.s.cfg.CacheState(image.URL, image.Checksum)})
	}
	return r.document(list)
}

func addImage(r *request, c namedimages.Catalog) error {
	var image instance.Image
	given, _ := r.arg("replace")
	replace, err := wire.ParseBool("replace", cmp.Or(given, "false"))
	if err := cmp.Or(err, decodeKnown("image", r.ctx.PostBody(), &image)); err != nil {
		return err
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := c.Add(ctx, image, replace); err != nil {
		return err
	}
	r.tell("image", image.Name, "url", image.URL, "checksum", image.Checksum)
	return r.marshal(http.StatusCreated, image)
}

func deleteImage(r *request, c namedimages.Catalog) error {
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := c.Delete(ctx, r.param(0)); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// decodeKnown refuses unknown keys: a misspelled root_disk would let the agent overwrite another disk.
func decodeKnown(what string, body []byte, to any) error {
	if _, err := wire.DecodeObject(body); err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(to); err != nil {
		return invalid("Invalid %s: %.200s.", what, err)
	}
	return nil
}

func parseDeployment(body []byte, several bool) (q instance.Request, _ error) {
	if err := decodeKnown("deployment", body, &q); err != nil {
		return q, err
	}
	if err := q.Check(several); err != nil {
		return q, invalid("Cannot deploy: %s.", err)
	}
	return q, nil
}

// deploymentArg is the argument that makes a provision job deploy in one step.
const deploymentArg = namedimages.DeploymentKey

func checkDeploymentJob(target string, args map[string]any) error {
	q, err := parseDeployment(wire.AppendValue(nil, args[deploymentArg]), true)
	plain := len(args) == 1 && !q.DryRun && node.VerbEvent(target) == node.VerbEvent(node.TargetActive)
	if err == nil && !plain {
		return invalid(`A deployment needs the target "active" and no other args. For a dry run, set the job's dry_run.`)
	}
	return err
}

// deploymentOf returns the deployment in the body of a job's request, or nil.
func deploymentOf(body []byte) []byte {
	var args map[string]json.RawMessage
	_ = json.Unmarshal(body, &args) // the bodies of other verbs need not be objects
	return args[deploymentArg]
}

// authorizeDeploymentJob refuses a token with access rules: they are not stored with the job, and checkJobCalls covers only one route (J4).
func (r *request) authorizeDeploymentJob(body string) error {
	if r.calls.Limited() && deploymentOf([]byte(body)) != nil {
		return refuse(node.Forbidden, "A token with access rules cannot deploy by a job: send one request for each node.")
	}
	return nil
}

// deployQueueWait bounds a deployment's wait for its turn. A client that has given up must not have a disk overwritten much later.
const deployQueueWait = 20 * time.Second

func deployNode(r *request) error { return r.deploy(r.ctx.PostBody()) }

// deploy is a PATCH and a provision request, with the policy and the guards of both. The second commits only on the version that the first
// has made, so two callers never mix their images, disks and keys. They also take turns: side by side, the PATCH of each would spoil the
// provision request of the others, and callers who try again could keep that up for ever.
func (r *request) deploy(body []byte) error {
	q, err := parseDeployment(body, r.job != nil)
	if err != nil {
		return err
	}
	r.version.Minor = wire.MaxMinor // P6
	if r.job != nil {
		q.Found = namedimages.PinnedIn(r.ctx.PostBody())
	}
	if q.DryRun = q.DryRun || r.job != nil && r.job.dryRun; !q.DryRun {
		n, err := r.theNode()
		if err != nil {
			return err
		}
		r.leave()
		leave, ok := r.s.deploys.Claim(n.UUID, min(deployQueueWait, r.s.cfg.CommandWait))
		defer leave()
		if !ok {
			return refuse(node.PreconditionFailed, "Another request to deploy node %s is still being checked. Try again.", cmp.Or(n.Name, n.UUID))
		}
		r.params[0] = n.UUID // its name may have gone to another machine during the wait
		if err := r.s.fresh(r); err != nil {
			return err
		}
	}
	var plan instance.Plan
	prepared, err := patched(r, func() (*node.Node, error) {
		n, err := r.theNode()
		if err != nil {
			return nil, err
		}
		if plan, err = r.planDeployment(q, n); err != nil {
			return nil, invalid("Cannot deploy %s: %s.", cmp.Or(n.Name, n.UUID), err)
		} else if plan.Unchanged {
			return n, nil
		}
		for _, rule := range furtherRules(q, r.s.cfg.Hardware.Drivers().Of(n, "network")) {
			if err := r.require(rule, targetOf(n)); err != nil {
				return nil, err
			}
		}
		if i := plan.Installer; i != nil { // before the PATCH, and for a dry run
			flows := r.s.cfg.Hardware.Plan(instance.Image{}.On(n), node.SetProvision{Verb: node.TargetActive, Installer: i})
			if err := cmp.Or(r.caller().GuardArgument("the installer", []any{i.Kernel, i.Initrd, i.ISO}), flows.Refusal()); err != nil {
				return nil, err
			}
			i.Secret = rand.Text()
		}
		return r.prepareDeployment(n, plan.Patch, q.DryRun)
	})
	if err != nil {
		return err
	} else if q.DryRun || plan.Unchanged {
		return r.document(plan.Answer)
	}
	r.params[0], r.precondition = prepared.UUID, node.Precondition{Kind: uint8(persistence.KindNode), UUID: prepared.UUID, Version: prepared.Outer}
	if err := r.s.fresh(r); err != nil {
		return err
	}
	r.ctx.SetUserValue(auditKey{}, []any{"root_disk", plan.RootDisk}) // a line has one action: the provision request replaces the PATCH
	if err := r.provision(node.TargetActive, map[string]any{"configdrive": plan.Drive, wire.InstallerArg: plan.Installer}); err != nil {
		return err
	}
	return r.marshal(http.StatusAccepted, plan.Answer)
}

// furtherRules returns the rules that a deployment needs beyond those of its two requests.
func furtherRules(q instance.Request, network node.Skills) (rules []*policy.Rule) {
	if q.SetsNetwork() { // an address or a VLAN on the site's network is not a lessee's to choose
		rules = append(rules, policy.Must("node:update:network_data"))
	}
	if q.Installer != nil { // its PATCH may be empty
		rules = append(rules, policy.Must("node:update_instance_info"))
	}
	if q.Installer != nil && network.Isolates { // what runs in the provisioning network, as deploy_kernel says
		rules = append(rules, policy.Must("node:update:driver_info"))
	}
	if q.Installer != nil && q.Installer.RiskProtectedDisks { // the end of skip_block_devices
		rules = append(rules, policy.Must("node:update:properties"))
	}
	return rules
}

// addHardware gives a machine its disks and network cards. The inventory is read only for what the record lacks.
func addHardware(m *instance.Machine, store persistence.Reader, q instance.Request) {
	known := m.KnownDisks()
	if known == "" || q.SetsNetwork() {
		if h := persistence.InventoryOf(store, m.UUID, "disks", "interfaces"); h != nil {
			found := h.WithAgentTypes()
			m.Disks, _ = found["disks"].([]any)
			m.NICs, _ = found["interfaces"].([]any)
		}
	}
	if known != "" {
		m.Disks = known.Devices()
	}
	if rootdevice.AgentDisks(m.Disks) != nil {
		m.Root = func(n *node.Node) (map[string]any, bool) {
			root := flowplan.ForecastDisks(n, m.Disks).Root()
			return root.Disk, root.Recorded
		}
	}
}

func (r *request) planDeployment(q instance.Request, n *node.Node) (instance.Plan, error) {
	image, err := q.Source(namedimages.Catalog{Store: r.s.cfg.NamedImages}.Find)
	if err != nil {
		return instance.Plan{}, err
	}
	store, skills := r.s.cfg.Reader, r.s.cfg.Hardware.Drivers().Of(n, "deploy")
	m := instance.Machine{
		Node: n, WritesDisks: !skills.Pretends && !skills.Netboot, FromMemory: skills.Netboot, OwnSteps: skills.Install != nil,
		Ports: persistence.Of[inventory.Port](store, n.UUID), Holder: func(ip netip.Addr) string { return r.holderOf(ip, n) },
		Groups: persistence.Of[inventory.Portgroup](store, n.UUID),
	}
	asked := image.On(n)
	barred := cmp.Or(r.require(policy.Must("node:update_instance_info"), targetOf(n)), r.caller().GuardMembers("instance_info", nil, asked.InstanceInfo))
	if barred == nil && m.WritesDisks && q.Installer == nil { // nothing is fetched for a caller who will be refused
		r.leave()
		ctx, _ := r.job.decorate(node.Meta{})
		m.Image = r.s.cfg.Preflight.Content(ctx, asked)
	}
	if !m.Image.Seen && q.Found != nil {
		m.Image = q.Found.Content
	}
	if r.require(policy.Must("node:inventory:get"), targetOf(n)) == nil {
		addHardware(&m, store, q)
	} else if q.RootDisk != "" {
		return instance.Plan{}, errors.New("only those who may read its inventory can choose a disk from it")
	}
	plan, err := q.Plan(image, m)
	if plan.Unchanged && r.job != nil { // a job would report a deployment that it has not made
		err = errors.New("it is active with this image already")
	}
	return plan, err
}

// holderOf names another node with an address. Only nodes of the same owner count: projects may use the same networks (A2, A6).
func (r *request) holderOf(ip netip.Addr, n *node.Node) (name string) {
	r.s.cfg.Reader.Nodes(nil, func(other *node.Node) bool {
		if other.UUID != n.UUID && other.PlacedOwner == n.PlacedOwner && r.require(policy.Must("node:get"), targetOf(other)) == nil &&
			slices.ContainsFunc(hostaddr.Held(other.NetworkData, other.InstanceInfo), func(a hostaddr.Address) bool { return a.IP.Addr() == ip }) {
			name = cmp.Or(other.Name, other.UUID)
		}
		return name == ""
	})
	return name
}

// prepareDeployment is the PATCH of a deployment. Repeating it changes nothing, so a job keeps its ticket for the provision request (J1).
func (r *request) prepareDeployment(n *node.Node, changes []instance.Op, dryRun bool) (*node.Node, error) {
	for _, call := range [][2]string{{patch, ""}, {put, "/states/provision"}} {
		if !r.mayCall(call[0], "/v1/nodes/", n.UUID, n.Name, call[1]) {
			return nil, refuse(node.Forbidden, "%s", auth.NoRuleFor(call[0], "/v1/nodes/"+n.UUID+call[1]))
		}
	}
	body, err := json.Marshal(changes)
	if err != nil {
		return nil, err
	}
	ops, err := wire.Nodes.ParsePatch(body, wire.MaxMinor)
	if err != nil {
		return nil, err
	} else if dryRun {
		return n, r.caller().AuthorizePatch(n, ops)
	}
	if job := r.job; job != nil {
		r.job = &jobCall{ctx: job.ctx}
		defer func() { r.job = job }()
	}
	return r.update(n, ops, false)
}
