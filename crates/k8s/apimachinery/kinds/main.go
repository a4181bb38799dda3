// Command kinds prints the table of Kubernetes' types that src/kinds.rs reads:
//
//	go run . > ../src/kinds.txt
//
// It walks the Go types by reflection, so the table follows the API server's struct tags. The line format
// is described in src/kinds.rs.
package main

import (
	"bufio"
	"fmt"
	"os"
	"path"
	"reflect"
	"sort"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsv1beta1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1beta1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes/scheme"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

// The group versions that Kubernetes 1.37 serves by default, and the storage version of CRDs. A third word
// is the version stored in etcd while the cluster can still roll back to 1.36; its fields are the same.
var groupVersions = []string{
	"v1",
	"admissionregistration.k8s.io/v1",
	"apiextensions.k8s.io/v1",
	"apiextensions.k8s.io/v1beta1 CustomResourceDefinition",
	"apiregistration.k8s.io/v1",
	"apps/v1",
	"authentication.k8s.io/v1",
	"authorization.k8s.io/v1",
	"autoscaling/v1 Scale",
	"autoscaling/v2",
	"batch/v1",
	"certificates.k8s.io/v1",
	"coordination.k8s.io/v1",
	"discovery.k8s.io/v1",
	"events.k8s.io/v1",
	"flowcontrol.apiserver.k8s.io/v1",
	"networking.k8s.io/v1",
	"node.k8s.io/v1",
	"policy/v1",
	"rbac.authorization.k8s.io/v1",
	"resource.k8s.io/v1",
	"scheduling.k8s.io/v1",
	"storage.k8s.io/v1",
	"storagemigration.k8s.io/v1",
}

var storedAs = map[string]string{
	"certificates.k8s.io/v1 ClusterTrustBundle":          "certificates.k8s.io/v1beta1",
	"certificates.k8s.io/v1 PodCertificateRequest":       "certificates.k8s.io/v1beta1",
	"resource.k8s.io/v1 DeviceTaintRule":                 "resource.k8s.io/v1beta2",
	"storagemigration.k8s.io/v1 StorageVersionMigration": "storagemigration.k8s.io/v1beta1",
}

// Kinds that never appear as the top-level object of a request or an etcd value.
var leftOut = map[string]bool{"ConversionReview": true, "PodStatusResult": true, "SerializedReference": true}

// Types with custom JSON marshalling, and their letter in the table.
var special = map[reflect.Type]string{
	reflect.TypeFor[metav1.Time]():               "T",
	reflect.TypeFor[metav1.MicroTime]():          "M",
	reflect.TypeFor[metav1.Duration]():           "D",
	reflect.TypeFor[resource.Quantity]():         "Q",
	reflect.TypeFor[intstr.IntOrString]():        "I",
	reflect.TypeFor[metav1.FieldsV1]():           "F",
	reflect.TypeFor[runtime.RawExtension]():      "R",
	reflect.TypeFor[apiextensionsv1.JSON]():      "J",
	reflect.TypeFor[apiextensionsv1beta1.JSON](): "J",
}

type table struct {
	// The name assigned to each type; taken is the reverse map, used to detect name collisions.
	names map[reflect.Type]string
	taken map[string]reflect.Type
	queue []reflect.Type
}

func main() {
	known := scheme.Scheme
	check(apiextensionsv1.AddToScheme(known))
	check(apiextensionsv1beta1.AddToScheme(known))
	check(apiregistrationv1.AddToScheme(known))

	types := table{names: map[reflect.Type]string{}, taken: map[string]reflect.Type{}}
	var kinds, structs []string
	for _, line := range groupVersions {
		apiVersion, only, _ := strings.Cut(line, " ")
		gv, err := schema.ParseGroupVersion(apiVersion)
		check(err)
		all := known.KnownTypes(gv)
		names := make([]string, 0, len(all))
		for name := range all {
			names = append(names, name)
		}
		sort.Strings(names)
		for _, name := range names {
			kind := all[name]
			if only != "" && name != only || leftOut[name] || strings.HasSuffix(name, "List") ||
				strings.HasSuffix(name, "Options") || strings.HasSuffix(kind.PkgPath(), "meta/v1") {
				continue
			}
			line := apiVersion + " " + name + " " + types.name(kind)
			if stored := storedAs[apiVersion+" "+name]; stored != "" {
				line += " " + stored
			}
			kinds = append(kinds, line)
		}
	}
	for len(types.queue) > 0 {
		next := types.queue[0]
		types.queue = types.queue[1:]
		structs = append(structs, types.describe(next))
	}
	sort.Strings(kinds)
	sort.Strings(structs)
	out := bufio.NewWriter(os.Stdout)
	defer out.Flush()
	for _, line := range append(kinds, structs...) {
		fmt.Fprintln(out, line)
	}
}

// Returns the name of a struct and queues it to be described. Two groups may both have an Event: the
// second gets a slash and its package as a suffix.
func (t *table) name(of reflect.Type) string {
	if name, found := t.names[of]; found {
		return name
	}
	name := of.Name()
	if t.taken[name] != nil {
		dir, version := path.Split(of.PkgPath())
		name += "/" + path.Base(dir)
		if t.taken[name] != nil {
			name += version
		}
	}
	t.names[of] = name
	t.taken[name] = of
	t.queue = append(t.queue, of)
	return name
}

func (t *table) describe(of reflect.Type) string {
	lines := []string{"*" + t.names[of]}
	for i := range of.NumField() {
		field := of.Field(i)
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "-" || field.Type == reflect.TypeFor[metav1.TypeMeta]() {
			continue
		}
		line := name + " "
		if tag := strings.Split(field.Tag.Get("protobuf"), ","); len(tag) > 1 {
			line += tag[1]
		}
		for _, option := range strings.Split(options, ",") {
			line += map[string]string{"": "", "inline": "", "omitempty": "o", "omitzero": "z"}[option]
		}
		line += t.typeOf(field.Type)
		if name != "" && field.Name != strings.ToUpper(name[:1])+name[1:] {
			line += " ~" + field.Name
		}
		if strategy := field.Tag.Get("patchStrategy"); strategy != "" {
			for _, one := range strings.Split(strategy, ",") {
				line += " " + one
			}
		}
		if key := field.Tag.Get("patchMergeKey"); key != "" {
			line += " =" + key
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func (t *table) typeOf(of reflect.Type) string {
	if letter, found := special[of]; found {
		return letter
	}
	// Slice types that protobuf encodes as a wrapper message.
	if _, found := reflect.PointerTo(of).MethodByName("Marshal"); found && of.Kind() == reflect.Slice {
		return "W" + t.typeOf(of.Elem())
	}
	named := ""
	if of.PkgPath() != "" && of.Kind() != reflect.Struct {
		named = ":" + of.Name()
	}
	// JSONSchemaPropsOrArray and similar unions: their JSON is that of one of their fields.
	if strings.HasPrefix(of.Name(), "JSONSchemaPropsOr") {
		for i := range of.NumField() {
			if field := of.Field(i); field.Type.Kind() == reflect.Pointer {
				return "O" + t.typeOf(field.Type.Elem())
			}
		}
		return "J"
	}
	switch of.Kind() {
	case reflect.Pointer:
		return "*" + t.typeOf(of.Elem())
	case reflect.Slice:
		if of.Elem().Kind() == reflect.Uint8 {
			return "y"
		}
		return "[" + t.typeOf(of.Elem())
	case reflect.Map:
		return "{" + t.typeOf(of.Elem())
	case reflect.String:
		return "s" + named
	case reflect.Bool:
		return "b" + named
	case reflect.Int32:
		return "i" + named
	case reflect.Int64:
		return "l" + named
	case reflect.Float64:
		return "d" + named
	case reflect.Struct:
		return "." + t.name(of)
	}
	panic("a type that the table has no letter for: " + of.String())
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
