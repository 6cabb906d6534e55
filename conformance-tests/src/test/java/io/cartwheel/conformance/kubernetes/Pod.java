package io.cartwheel.conformance.kubernetes;

import java.util.List;

/**
 * What Kubernetes reports of a pod with one container.
 *
 * @param container the identifier of the container, which a restart changes
 */
record Pod(
    String name,
    String machine,
    String address,
    String container,
    boolean isReady,
    boolean isTerminating) {
  private static final String COLUMNS =
      """
      {range .items[*]}{.metadata.name},{.spec.nodeName},{.status.podIP},\
      {.status.containerStatuses[0].containerID},{.status.conditions[?(@.type=="Ready")].status},\
      {.metadata.deletionTimestamp}{"\\n"}{end}\
      """;

  /** The pods of the current namespace that a selector of labels matches, by name. */
  static List<Pod> list(Kubernetes kubernetes, String selector) throws Exception {
    return kubernetes
        .read("kubectl get pods -l '%s' -o 'jsonpath=%s'".formatted(selector, COLUMNS))
        .lines()
        .map(line -> line.split(",", -1))
        .map(row ->
            new Pod(
                row[0],
                row[1],
                row[2],
                row[3].replace("containerd://", ""),
                row[4].equals("True"),
                !row[5].isEmpty()))
        .toList();
  }

  boolean isSteady() {
    return isReady && !isTerminating;
  }
}
