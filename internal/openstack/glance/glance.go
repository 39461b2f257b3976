// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package glance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"ferrite/internal/openstack"
	"ferrite/internal/sched/ctxtime"
)

// Config holds the settings for Glance.
type Config struct {
	Account openstack.Account `section:"glance"`

	AdminUsesAll bool `setting:"ignore_project_check_for_admin_tasks"`
	TokenAdmits  bool `setting:"allow_image_access_via_auth_token"` // callers may use every image that Glance shows them
}

// Client calls Glance.
type Client struct {
	cfg     Config
	service *openstack.Service
}

// New returns a client. It contacts nothing.
func New(cfg Config) (*Client, error) {
	service, err := openstack.New(openstack.Image, cfg.Account)
	if err != nil {
		return nil, err
	}
	return &Client{cfg, service}, nil
}

// Close closes idle connections.
func (c *Client) Close() { c.service.Close() }

// Patience is how long a download may fail without progress.
func (c *Client) Patience() time.Duration { return cmp.Or(c.cfg.Account.RetryTimeout, 10*time.Minute) }

// Refusal says why an image cannot be used.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// notFound is also the answer for an image that the caller may not see.
func notFound(id string) Refusal { return Refusal("Image " + id + " can not be found.") }

// Image is what Glance says about an image. A value that Glance lacks is zero.
type Image struct {
	ID              string   `json:"id"`
	Status          string   `json:"status"`
	Visibility      string   `json:"visibility"`
	Owner           string   `json:"owner"`
	Size            int64    `json:"size"`
	MD5             string   `json:"checksum"`
	HashAlgo        string   `json:"os_hash_algo"`
	HashValue       string   `json:"os_hash_value"`
	DiskFormat      string   `json:"disk_format"`
	ContainerFormat string   `json:"container_format"`
	Tags            []string `json:"tags"`

	Properties map[string]any `json:"-"`
}

// attributes are the keys of an answer that are no properties. Locations may hold the login of Glance's store.
var attributes = strings.Fields(`id name status visibility owner size virtual_size checksum os_hash_algo os_hash_value disk_format container_format
	tags created_at updated_at deleted_at deleted min_disk min_ram protected file schema self locations direct_url`)

// maxDetails bounds the bytes of an image's properties, and those of its tags, since a node's record holds both.
const maxDetails = 8 << 10

// UnmarshalJSON also collects the properties, which Glance puts beside the attributes. The longest ones are left out first.
func (i *Image) UnmarshalJSON(data []byte) error {
	type plain Image
	var all map[string]any
	if err := errors.Join(json.Unmarshal(data, (*plain)(i)), json.Unmarshal(data, &all)); err != nil {
		return err
	}
	sizes := map[string]int{}
	for key, v := range all {
		if !slices.Contains(attributes, key) {
			sizes[key] = len(key) + len(fmt.Sprint(v))
		}
	}
	i.Properties = map[string]any{}
	room := maxDetails
	for _, key := range slices.SortedFunc(maps.Keys(sizes), func(a, b string) int { return cmp.Or(sizes[a]-sizes[b], cmp.Compare(a, b)) }) {
		decides := key == "img_type" || key == "kernel_id" || key == "ramdisk_id" // see Partition
		if room -= sizes[key]; room >= 0 || decides && sizes[key] < 100 {
			i.Properties[key] = all[key]
		}
	}
	room = maxDetails
	i.Tags = slices.DeleteFunc(i.Tags, func(tag string) bool { room -= len(tag) + 1; return room < 0 })
	return nil
}

// Sum returns the best of the image's checksums that is an MD5, a SHA-256 or a SHA-512; "" = it has none, as when it was added by location.
func (i Image) Sum() string {
	if i.HashAlgo == "sha512" && len(i.HashValue) == 128 || i.HashAlgo == "sha256" && len(i.HashValue) == 64 {
		return i.HashValue
	}
	return i.MD5
}

// Partition reports whether the image holds one file system, and not a whole disk.
func (i Image) Partition() bool {
	text := func(key string) string { s, _ := i.Properties[key].(string); return s }
	if kind := text("img_type"); kind != "" {
		return kind == "partition"
	}
	return text("kernel_id")+text("ramdisk_id") != ""
}

// Usable refuses an image that is not active. Glance would let the conductors' account download a deactivated one.
func (i Image) Usable() error {
	if i.Status != "active" {
		return Refusal(fmt.Sprintf("Image %s is unacceptable: it must be in an active state, and is %.40q.", i.ID, i.Status))
	}
	return nil
}

// Show describes an image, with the conductors' account.
func (c *Client) Show(ctx context.Context, id string) (img Image, err error) {
	if uuid.Validate(id) != nil {
		return img, notFound(fmt.Sprintf("%.40q", id))
	}
	err = c.get(ctx, "images/"+id, "", &img)
	if openstack.Status(err) == http.StatusNotFound {
		return img, notFound(id)
	}
	img.ID = id
	return img, err
}

// A request waits for these calls, so they are tried only briefly.
const (
	tries = 3
	pause = 200 * time.Millisecond
)

func (c *Client) get(ctx context.Context, path, token string, out any) error {
	for try := 1; ; try++ {
		err := c.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: path, As: token, Once: true}, out)
		if !openstack.Temporary(err) || try == tries || !ctxtime.Sleep(ctx, time.Duration(try)*pause) {
			return err
		}
	}
}

// Open asks once for the data of an image that Show has found. The header may name a range. The caller closes the body.
func (c *Client) Open(ctx context.Context, id string, header http.Header) (*http.Response, error) {
	call := openstack.Call{Method: http.MethodGet, Path: "images/" + id + "/file", Header: header, Once: true}
	res, err := c.service.Open(ctx, call)
	if err == nil && res.StatusCode == http.StatusNoContent {
		_ = res.Body.Close()
		return nil, Refusal("Glance answered " + call.String() + " with 204 No Content: the image has no data. Upload it again.")
	}
	return res, err
}
