<script lang="ts">
  interface Props {
    name: string;
  }
  const { name }: Props = $props();

  /** Two letters that stand for a person in place of a picture. */
  function initials(name: string): string {
    const words = name.split(/[\s._-]+/).filter(Boolean);
    const letters = words.length > 1 ? words.map((word) => Array.from(word)[0]) : Array.from(words[0] ?? '');
    return letters.slice(0, 2).join('').toUpperCase();
  }
</script>

<!-- The letters are decoration. As text, they would have to be part of the name of the button around them. -->
<span class="avatar" data-letters={initials(name)}></span>
