// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cmdutil"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/deploy/image"
	"ferrite/deploy/imageserver/registry"
	"ferrite/deploy/instance"
)

// Image is what nodes are installed from, as instance_info names it.
type Image = client.Image

// sumsMost is how much of a file of sums is read.
const sumsMost = 4 << 20

// sumFiles are the names under which distributions publish sums beside an image.
var sumFiles = []string{"IMAGE.sha256", "SHA256SUMS", "SHA512SUMS", "IMAGE.SHA256SUM", "IMAGE.CHECKSUM", "CHECKSUM", "IMAGE.sha256sum", "IMAGE.sha512", "IMAGE.DIGESTS"}

// imageAnswers is how long a server may take to begin an answer.
const imageAnswers = 20 * time.Second

// Describe leaves a file:// or oci:// image to the conductors, which have the file and find its format and sum.
func Describe(ctx context.Context, log io.Writer, source, checksum string) (Image, error) {
	if registry.Names(source) {
		if _, err := registry.Repository(source); err != nil {
			return Image{}, cmdutil.Usagef("image: %w", err)
		}
		return Image{URL: source, Checksum: checksum}, nil
	}
	if !strings.HasPrefix(source, "file:///") {
		return FindImage(ctx, log, source, checksum)
	}
	if err := (image.Source{URL: source, Checksum: checksum}).Validate(); err != nil {
		return Image{}, cmdutil.Usage(err)
	}
	return Image{URL: source, Checksum: checksum}, nil
}

// Name completes an image for the catalog. It checks what it can before it reads the image, which may take minutes.
func Name(ctx context.Context, log io.Writer, given Image) (Image, error) {
	if err := instance.Image(given).CheckPublic(); err != nil {
		return given, cmdutil.Usage(err)
	}
	found, err := Describe(ctx, log, given.URL, given.Checksum)
	found.Name, found.User = given.Name, given.User
	return found, err
}

// FindImage determines an image's format and checksum. If no checksum is given, it reads or computes one. It reports its progress to log.
func FindImage(ctx context.Context, log io.Writer, source, checksum string) (Image, error) {
	i := Image{URL: source, Format: "raw"}
	u, err := url.Parse(source)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return i, cmdutil.Usagef("the image is %q: wanted an http or https URL, oci://REGISTRY/NAME:TAG, or file:///PATH of a file on the conductors", cmdutil.WithoutPassword(source))
	}
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.ResponseHeaderTimeout = imageAnswers
	web := &http.Client{Transport: t}
	defer web.CloseIdleConnections()
	given := checksum != ""
	switch algo := algoOf(checksum); {
	case !given:
	case algo != "":
		i.Checksum = strings.ToLower(checksum)
	case strings.HasPrefix(checksum, "http://"), strings.HasPrefix(checksum, "https://"):
		if err := readSum(ctx, web, &i, checksum); err != nil {
			return i, fmt.Errorf("--checksum: %w", err)
		}
	default:
		return i, cmdutil.Usagef("--checksum is %q: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits, or the URL of a file with sums", cmdutil.WithoutPassword(checksum))
	}
	head, err := firstOf(ctx, web, source, image.HeadSize)
	switch {
	case err != nil && i.Checksum == "":
		return i, fmt.Errorf("image: %w: if only the machines reach it, give its --checksum", err)
	case err != nil: // the nodes may still reach it
		fmt.Fprintf(log, "ferrite: the image cannot be read from here (%s); the machines will try\n", ui.Plain(err.Error()))
		if strings.HasSuffix(u.Path, ".qcow2") {
			i.Format = "qcow2"
		}
	case image.Compression(head) != "":
		i.Format = ""
	default:
		if i.Format, err = image.Format(head); err != nil {
			return i, cmdutil.Usagef("image %s: %w", cmdutil.WithoutPassword(source), err)
		}
	}
	if i.Checksum != "" {
		return i, nil
	}
	for _, beside := range sumFiles {
		beside = strings.Replace(beside, "IMAGE", path.Base(u.Path), 1)
		at := u.ResolveReference(&url.URL{Path: "./" + beside}).String()
		if readSum(ctx, web, &i, at) == nil {
			fmt.Fprintf(log, "ferrite: %s of the image, from %s: %s\n", algoOf(i.Checksum), cmdutil.WithoutPassword(at), i.Checksum)
			return i, nil
		}
	}
	fmt.Fprintln(log, "ferrite: no checksum is given: the image is read once to compute it, which does not show that it is the published one")
	err = compute(ctx, web, &i, log)
	return i, err
}

// compute reads all of the image.
func compute(ctx context.Context, web *http.Client, i *Image, log io.Writer) error {
	res, err := openWeb(ctx, web, i.URL, 0)
	if err != nil {
		return fmt.Errorf("image: %w", err)
	}
	defer res.Body.Close()
	h := sha256.New()
	n, err := io.Copy(h, res.Body)
	if err != nil {
		return fmt.Errorf("image %s: after %d bytes: %w", cmdutil.WithoutPassword(i.URL), n, err)
	}
	i.Checksum = hex.EncodeToString(h.Sum(nil))
	fmt.Fprintf(log, "ferrite: %d bytes; next time: --checksum %s\n", n, i.Checksum)
	return nil
}

// readSum takes the image's sum out of a file that tools like sha256sum have written.
func readSum(ctx context.Context, web *http.Client, i *Image, at string) error {
	text, err := firstOf(ctx, web, at, sumsMost)
	if err != nil {
		return err
	}
	u, _ := url.Parse(i.URL) // it was parsed before
	name := path.Base(u.Path)
	sum := image.FindChecksum(text, name)
	if algoOf(sum) == "" {
		return fmt.Errorf("%s has no SHA-256 or SHA-512 of %s", cmdutil.WithoutPassword(at), name)
	}
	i.Checksum = sum
	return nil
}

// algoOf infers a checksum's algorithm from its length; "" = not one that agents accept by default.
func algoOf(sum string) string {
	if algo := image.Algorithm(sum); algo != "md5" {
		return algo
	}
	return ""
}

// firstOf reads at most the given number of bytes from the start of a file.
func firstOf(ctx context.Context, web *http.Client, from string, most int64) ([]byte, error) {
	res, err := openWeb(ctx, web, from, most)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(io.LimitReader(res.Body, most))
}

// openWeb requests a file; most 0 = the whole file.
func openWeb(ctx context.Context, web *http.Client, from string, most int64) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return nil, err
	}
	if most > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=0-%d", most-1))
	}
	res, err := web.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPartialContent {
		_ = res.Body.Close()
		return nil, fmt.Errorf("%s answers %s", cmdutil.WithoutPassword(from), res.Status)
	}
	return res, nil
}
