// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

const maxMediaURL = 4096

var (
	mediaSchemes    = []string{"http", "https", "nfs", "cifs", "smb"}
	downloadSources = []string{"http", "local", "swift"}
)

func mediaRoutes() []route {
	medium := openapi.Object("device_type!", openapi.Enum(node.MediaDevices...), "image_url!", "string", "image_download_source", openapi.Enum(downloadSources...))
	return []route{{
		method: get, path: "/nodes/{node}/vmedia", since: 93, rule: policy.Must("node:vmedia:get"), handle: listMedia, asks: true,
		doc: openapi.OK("List virtual drives", openapi.Array(openapi.Object("media_types!", "array of string", "inserted!", "bool", "image!", "string"))),
	}, {
		method: post, path: "/nodes/{node}/vmedia", since: 89, rule: policy.Must("node:vmedia:attach"), handle: attachMedia, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Attach virtual media", medium),
	}, {
		method: del, path: "/nodes/{node}/vmedia", since: 89, rule: policy.Must("node:vmedia:detach"), handle: detachMedia, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Detach virtual media", nil, "device_types"),
	}, {
		method: del, path: "/nodes/{node}/vmedia/{device}", since: 89, rule: policy.Must("node:vmedia:detach"), handle: detachMedia, asks: true, rank: node.RankCommand,
		doc: openapi.NoContent("Detach one type of virtual media", nil),
	}}
}

func hasMedia(s node.Skills) bool { return s.VirtualMedia }

func listMedia(r *request) error {
	n, err := r.nodeWith("virtual media", hasMedia)
	if err != nil {
		return err
	}
	if err := r.allow(); err != nil {
		return err
	}
	slots, err := ask[node.MediaSlots](r, n.UUID, node.GetMedia{})
	if err != nil {
		return err
	}
	b := appendList(r.buffer(), slots.All, func(b []byte, s node.MediaSlot) []byte {
		b = wire.AppendStrings(append(b, `{"media_types":`...), s.Types)
		b = wire.AppendValue(append(b, `,"inserted":`...), s.Inserted)
		return append(wire.AppendString(append(b, `,"image":`...), maskedMediaURL(s.Image)), '}')
	})
	r.json(http.StatusOK, b)
	return nil
}

// isoSignature is the secret part of the URL of a conductor's ISO image, which holds the agent's token, or of an installer's media.
var isoSignature = regexp.MustCompile(`(/media/|/install/)\d+\.[\w-]{43}/`)

// maskedMediaURL hides the password and the query, where signed URLs keep their signature.
func maskedMediaURL(image string) string {
	image = isoSignature.ReplaceAllString(image, "${1}"+node.Masked+"/")
	if !strings.ContainsAny(image, "@?") {
		return image
	}
	u, err := url.Parse(image)
	if err != nil {
		return node.Masked
	}
	if u.RawQuery != "" {
		u.RawQuery = node.Masked
	}
	if _, hasPassword := u.User.Password(); u.User != nil && !hasPassword { // a lone user name may be a token
		return node.MaskURLs(image)
	}
	return u.Redacted()
}

// attachMedia accepts a valid request for any driver, as Ironic does and gophercloud's tests expect; last_error reports a missing feature.
func attachMedia(r *request) error {
	m, err := r.mediaToAttach()
	if err != nil {
		_, unsupported := r.nodeWith("attach_virtual_media", hasMedia)
		return cmp.Or(unsupported, err) // correcting the body would not help such a node
	}
	return r.changed(m)
}

func (r *request) mediaToAttach() (m node.AttachMedia, err error) {
	args, err := r.arguments("device_type", "image_url", "image_download_source")
	if err != nil {
		return m, err
	}
	if m.Device, err = param.String(args, "device_type"); err != nil {
		return m, err
	}
	if m.Device, err = choice("device_type", m.Device, node.MediaDevices); err != nil {
		return m, err
	}
	if m.URL, err = param.String(args, "image_url"); err != nil {
		return m, err
	}
	if len(m.URL) > maxMediaURL {
		return m, invalid("Invalid image_url: wanted at most %d bytes, found %d.", maxMediaURL, len(m.URL))
	}
	if u, err := url.Parse(m.URL); err != nil || u.Host == "" || !slices.Contains(mediaSchemes, u.Scheme) {
		return m, invalid("Invalid image_url: wanted a URL with a host and one of the schemes %s, found %s.", strings.Join(mediaSchemes, ", "), wire.Shown(maskedMediaURL(m.URL)))
	}
	if v := args["image_download_source"]; v != nil {
		if _, err := choice("image_download_source", v, downloadSources); err != nil {
			return m, err
		}
	}
	return m, r.caller().GuardURL("image_url", m.URL)
}

// detachMedia reads the devices from wherever clients put them: the path, the query (repeated or with commas) or the body.
func detachMedia(r *request) error {
	args, err := r.arguments("device_types")
	if err != nil {
		return err
	}
	lists := append(r.args("device_types"), r.params[1:]...)
	var given []any
	switch v := args["device_types"].(type) {
	case nil:
	case string:
		lists = append(lists, v)
	case []any:
		given = v
	default:
		given = []any{v}
	}
	for _, name := range wire.ParseFields(lists) {
		given = append(given, name)
	}
	var m node.DetachMedia
	for _, v := range given {
		device, err := choice("device_types", v, node.MediaDevices)
		if err != nil {
			return err
		}
		if !slices.Contains(m.Devices, device) {
			m.Devices = append(m.Devices, device)
		}
	}
	return r.changed(m)
}
