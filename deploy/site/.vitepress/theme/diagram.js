import { useData, withBase } from "vitepress";
import { h, onMounted, ref, watch } from "vue";

let loading;
let drawings = 0;

/** Mermaid is large, so only pages with a diagram load it. */
function loadMermaid() {
  loading ??= new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = withBase("/mermaid.tiny.js");
    script.onload = () => resolve(window.mermaid);
    script.onerror = reject;
    document.head.append(script);
  });
  return loading;
}

/** Shows a diagram's source until Mermaid has drawn it. */
export const MermaidDiagram = {
  props: { source: String },
  setup(props) {
    const { isDark } = useData();
    const svg = ref("");
    async function draw() {
      const mermaid = await loadMermaid();
      mermaid.initialize({ startOnLoad: false, theme: isDark.value ? "dark" : "neutral" });
      svg.value = (await mermaid.render(`diagram-${drawings++}`, props.source)).svg;
    }
    onMounted(draw);
    watch(isDark, draw);
    return () => (svg.value ? h("div", { class: "diagram", innerHTML: svg.value }) : h("pre", props.source));
  },
};
