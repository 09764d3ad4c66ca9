{{- $name := include "muster.name" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) }}
{{- fail (printf "%s cannot name a StatefulSet and its service; choose a release name of up to 45 characters that starts with a letter and has no dot" $name) }}
{{- end }}
{{- if and .Values.tls.existingSecret (not .Values.tls.enabled) }}
{{- fail "tls.existingSecret contradicts tls.enabled=false; remove one of them" }}
{{- end }}
{{- if and (or .Values.tls.certificates .Values.tls.extraHosts) (not .Values.tls.enabled) }}
{{- fail "tls.certificates and tls.extraHosts contradict tls.enabled=false; remove them" }}
{{- end }}
{{- /* The members refuse to start with any other entry. */}}
{{- $label := "[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?" }}
{{- $octet := "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])" }}
{{- $ipv4 := printf "%s([.]%s){3}" $octet $octet }}
{{- range .Values.tls.extraHosts }}
{{- $host := trimSuffix "." (lower .) }}
{{- $isName := and (regexMatch (printf "^([*][.])?(%s[.])*%s$" $label $label) $host) (not (regexMatch "(^|[.])[0-9]+$" $host)) (le (len $host) 253) }}
{{- $groups := regexReplaceAll "[0-9a-f]{1,4}" (regexReplaceAll (printf ":%s$" $ipv4) $host ":0:0") "g" }}
{{- $isIpv6 := or (eq $groups "g:g:g:g:g:g:g:g") (and (regexMatch "^(g(:g)*)?::(g(:g)*)?$" $groups) (lt (len (replace ":" "" $groups)) 8)) }}
{{- if or (not (or $isName $isIpv6 (regexMatch (printf "^%s$" $ipv4) $host))) (regexMatch "^[0:.]+$" $host) }}
{{- fail (printf "%s in tls.extraHosts is not a DNS name or an IP address that clients connect to; write it without a port, as in etcd.example.com, *.example.com or 10.0.0.100" .) }}
{{- end }}
{{- end }}
{{- $secrets := list $name .Values.tls.existingSecret .Values.backup.keySecret .Values.backup.credentialsSecret .Values.joinUserSecret }}
{{- range .Values.tls.certificates }}
{{- if has .secret $secrets }}
{{- fail (printf "the Secret %s of tls.certificates has another use in this release; choose another name" .secret) }}
{{- end }}
{{- $secrets = append $secrets .secret }}
{{- end }}
{{- if and (or .Values.backup.keySecret .Values.backup.credentialsSecret) (not .Values.backup.url) }}
{{- fail "backup.keySecret and backup.credentialsSecret need backup.url; set it" }}
{{- end }}
{{- if and (or .Values.backup.restoreAfter .Values.backup.startEmpty) (not .Values.backup.url) }}
{{- fail "backup.restoreAfter and backup.startEmpty need backup.url; set it" }}
{{- end }}
{{- with .Values.backup.restoreAfter }}
{{- if not $.Values.tls.enabled }}
{{- fail "backup.restoreAfter contradicts tls.enabled=false, because only holders of the cluster secret may restore; remove it" }}
{{- end }}
{{- if eq (toString $.Values.backup.startEmpty) "always" }}
{{- fail "backup.restoreAfter contradicts backup.startEmpty=always; remove one of them" }}
{{- end }}
{{- /* The members need 10 s, and twice the backup's lag. */}}
{{- $setsLag := regexMatch "(?i)backup.max.lag" (toJson (list $.Values.extraArgs $.Values.extraEnv)) }}
{{- if regexMatch ($setsLag | ternary "^[0-9]s$" "^1?[0-9]s$") . }}
{{- fail (printf "backup.restoreAfter=%s is too short; use more than a restart of all pods takes, such as 10m" .) }}
{{- end }}
{{- end }}
{{- if and .Values.monitoring.alerts (not .Values.monitoring.serviceMonitor) }}
{{- fail "monitoring.alerts needs monitoring.serviceMonitor=true; set it" }}
{{- end }}
{{- $url := include "muster.podUrl" . }}
{{- $record := lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- $installed := dig "metadata" "annotations" "pod-url" $url $record }}
{{- if and (ne $installed $url) (or (dig "data" "cluster" "" $record) (dig "metadata" "annotations" "had-cluster" "" $record)) }}
{{- fail (printf "the members know each other as %s, so tls.enabled and clusterDomain cannot change; restore a snapshot into a new release instead" (replace "$(ETCD_NAME)" "POD" $installed)) }}
{{- end }}
{{- /* A pod of release 0.3.0 stops even if the quorum needs it, and an upgrade begins at the last pod. */}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $size := dig "spec" "replicas" 0 $set | int }}
{{- $ready := dig "status" "readyReplicas" 0 $set | int }}
{{- if and (lt $ready $size) (gt (mul 2 $ready) $size) (gt (int .Values.replicas) 0) (not .Values.maintenance) }}
{{- $last := lookup "v1" "Pod" .Release.Namespace (printf "%s-%d" $name (sub $size 1)) }}
{{- $stays := contains "MUSTER_GRACE_PERIOD_SECONDS" (toJson $last) }}
{{- range dig "status" "conditions" (list) $last }}
{{- if and (eq .type "Ready") (eq .status "True") (not $stays) }}
{{- fail (printf "only %d of %d pods are ready, and this upgrade from release 0.3.0 would stop another one; bring them back first" $ready $size) }}
{{- end }}
{{- end }}
{{- end }}
