package io.cartwheel.resp.command.server;

import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.StoredLibraries;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * INFO memory. The allocator is the JVM: allocated is what objects take, active what it has made of
 * the heap so far, resident what the system has given to the process. Lua takes nothing between
 * scripts, and there are no replicas.
 */
final class InfoMemory {
  private InfoMemory() {}

  static Map<String, Object> fields(Services services, InfoSample.Memory sample) {
    Runtime runtime = Runtime.getRuntime();
    long used = HeapFigures.used();
    long peak = Math.max(used, sample.peakHeapBytes());
    long active = runtime.totalMemory();
    long resident = sample.residentBytes();
    long atStart = services.facts().startHeapBytes();
    long clients = services.clients().memoryBytes();
    long overhead = Math.min(used, atStart + clients);
    Map<String, Object> fields = new LinkedHashMap<>();
    size(fields, "used_memory", used);
    size(fields, "used_memory_rss", resident);
    size(fields, "used_memory_peak", peak);
    fields.put("used_memory_peak_perc", percent(used, peak));
    fields.put("used_memory_overhead", overhead);
    fields.put("used_memory_startup", atStart);
    fields.put("used_memory_dataset", used - overhead);
    fields.put("used_memory_dataset_perc", percent(used - overhead, Math.max(1, used - atStart)));
    fields.put("allocator_allocated", used);
    fields.put("allocator_active", active);
    fields.put("allocator_resident", resident);
    size(fields, "total_system_memory", sample.systemBytes());
    size(fields, "memory_limit", sample.limitBytes());
    size(fields, "heap_max", runtime.maxMemory());
    size(fields, "heap_after_gc", sample.survivingHeapBytes());
    size(fields, "used_memory_lua", 0);
    fields.put("used_memory_vm_eval", 0);
    fields.put("used_memory_scripts_eval", services.scripts().sizeBytes());
    fields.put("number_of_cached_scripts", services.scripts().count());
    StoredLibraries libraries = services.functions().libraries();
    fields.put("number_of_functions", libraries.functionCount());
    fields.put("number_of_libraries", libraries.all().size());
    fields.put("used_memory_vm_functions", 0);
    size(fields, "used_memory_vm_total", 0);
    fields.put("used_memory_functions", libraries.sizeBytes());
    size(fields, "used_memory_scripts", services.scripts().sizeBytes() + libraries.sizeBytes());
    size(fields, "maxmemory", 0);
    fields.put("maxmemory_policy", "noeviction");
    fields.put("maxmemory_clients", services.config().clientsMaxMemoryBytes());
    fields.put("allocator_frag_ratio", ratio(active, used));
    fields.put("allocator_frag_bytes", active - used);
    fields.put("allocator_rss_ratio", ratio(resident, active));
    fields.put("allocator_rss_bytes", resident - active);
    fields.put("mem_fragmentation_ratio", ratio(resident, used));
    fields.put("mem_fragmentation_bytes", resident - used);
    fields.put("mem_not_counted_for_evict", 0);
    fields.put("mem_replication_backlog", 0);
    fields.put("mem_total_replication_buffers", 0);
    fields.put("mem_clients_slaves", 0);
    fields.put("mem_clients_normal", clients);
    fields.put("mem_allocator", "jvm");
    fields.put("active_defrag_running", 0);
    fields.put("lazyfree_pending_objects", 0);
    fields.put("lazyfreed_objects", 0);
    return fields;
  }

  private static void size(Map<String, Object> fields, String name, long bytes) {
    fields.put(name, bytes);
    fields.put(name + "_human", Size.human(bytes));
  }

  private static String ratio(long a, long b) {
    return String.format(Locale.ROOT, "%.2f", (double) a / b);
  }

  private static String percent(long part, long whole) {
    return String.format(Locale.ROOT, "%.2f%%", 100.0 * part / whole);
  }
}
