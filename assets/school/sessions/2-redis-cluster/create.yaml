minutes: 7
lights: [redis-primaries, redis-replicas]
title: { en: Creating a cluster, ar: إنشاء cluster }
text:
  en: |
    Six freshly started nodes are not yet a cluster. Each knows only itself and owns no slot, so it refuses every key with `CLUSTERDOWN`. Three things have to happen:

    1. The 16,384 slots are divided among the primaries (`CLUSTER ADDSLOTS`).
    2. The nodes are introduced to each other (`CLUSTER MEET`). It is enough that each meets one other, because nodes pass on what they know. This is called **gossip**.
    3. Each remaining node is told which primary to follow (`CLUSTER REPLICATE`).

    ::picture creation

    `redis-cli --cluster create` does all three. You give it the addresses and, with `--cluster-replicas`, the number of replicas for each primary. Six nodes with one replica each make three shards. The example was recorded on six empty nodes, and shows the important lines of the output.

    ::example create-cluster

    The tool first prints its plan: the slots of each primary, and who will follow whom. It would then ask for confirmation, which `--cluster-yes` gives in advance. The last line is the one to look for: all slots are covered.

    In Marsad, open **Runbooks** and search for **Create a Redis Cluster**. Enter the six addresses and one replica for each primary, read the plan, and run it. Afterwards **Topology** should show three primaries with one replica each. You will do this in the first exercise.
  ar: |
    ست عقد شُغّلت للتو ليست cluster بعد. كل منها لا تعرف إلا نفسها ولا تملك أي slot، فترفض كل مفتاح بالخطأ `CLUSTERDOWN`. ولا بد من ثلاث خطوات:

    1. توزيع الـ slots كلها، وعددها 16384، على عقد primary (`CLUSTER ADDSLOTS`).
    2. تعريف العقد بعضها ببعض (`CLUSTER MEET`). ويكفي أن تتعرف كل عقدة إلى عقدة واحدة، لأن العقد تتناقل ما تعرفه، ويسمّى ذلك **gossip**.
    3. إخبار كل عقدة باقية بعقدة primary التي ستتبعها (`CLUSTER REPLICATE`).

    ::picture creation

    ينفّذ الأمر `redis-cli --cluster create` الخطوات الثلاث. تعطيه العناوين، وتحدد بالخيار `--cluster-replicas` عدد عقد replica لكل عقدة primary. فست عقد مع replica واحدة لكل primary تعطي ثلاثة shards. سُجّل المثال على ست عقد فارغة، ويعرض الأسطر المهمة من المخرجات.

    ::example create-cluster

    تطبع الأداة خطتها أولًا: الـ slots لكل عقدة primary، ومن سيتبع من. ثم تطلب التأكيد، والخيار `--cluster-yes` يعطيه سلفًا. والسطر الأخير هو ما تبحث عنه: كل الـ slots لها مالك.

    وفي مرصد افتح **الـ runbooks** وابحث عن **إنشاء Redis Cluster**. أدخل العناوين الستة، وعقدة replica واحدة لكل primary، ثم اقرأ الخطة ونفّذها. وينبغي أن يعرض تبويب **البنية** بعدها ثلاث عقد primary، لكل منها عقدة replica. وهذا ما ستفعله في التمرين الأول.
mistake:
  en: |
    Leaving out `--cluster-replicas 1`. The command succeeds and makes six primaries without any replica, so the loss of any one node takes the cluster down.
  ar: |
    نسيان الخيار `--cluster-replicas 1`. ينجح الأمر وينشئ ست عقد primary بلا أي replica، فيتوقف الـ cluster بفقدان أي عقدة.
slides:
  - picture: creation
    say:
      en: Six new nodes are not yet a cluster. Divide the slots, introduce the nodes, and give each primary a replica.
      ar: ست عقد جديدة ليست cluster بعد. اقسم الـ slots، وعرّف العقد ببعضها، وأعطِ كل عقدة primary عقدة replica.
  - example: create-cluster
    title: { en: One command does all three, ar: أمر واحد للخطوات الثلاث }
    say:
      en: 'The tool prints its plan first. Look for the last line: all slots are covered.'
      ar: 'تطبع الأداة خطتها أولًا. ابحث عن السطر الأخير: لكل slot مالك.'
notes:
  en: |
    Go through the recorded output line by line. Ask how many nodes three shards with two replicas each would need: nine. Mention two traps: the nodes must be empty, and the addresses must be ones that clients can reach, because the nodes hand them out in every redirection.
  ar: |
    مرّ على المخرجات المسجّلة سطرًا سطرًا. اسأل: كم عقدة تلزم لثلاثة shards في كل منها عقدتا replica؟ تسع عقد. ونبّه إلى أمرين: يجب أن تكون العقد فارغة، وأن تكون العناوين مما يصل إليه العملاء، لأن العقد تذكرها في كل إحالة.
pictures:
  creation:
    caption: { en: 'The result: three shards of two nodes each.', ar: 'النتيجة: ثلاثة shards، في كل منها عقدتان.' }
    boxes:
      rows:
        - {
            a: { say: 'primary: 0-5460', tone: good },
            b: { say: 'primary: 5461-10922', tone: good },
            c: { say: 'primary: 10923-16383', tone: good },
          }
        - { x: replica, y: replica, z: replica }
      arrows: [{ from: a, to: x }, { from: b, to: y }, { from: c, to: z }]
examples:
  create-cluster:
    lab: empty
    button: false
    shell: |
      redis-cli --cluster create \
        {{redis-1}} {{redis-2}} {{redis-3}} \
        {{redis-4}} {{redis-5}} {{redis-6}} \
        --cluster-replicas 1 --cluster-yes | grep -E 'Master|Adding|OK'
    expect: ['Slots 0 - 5460', 'Adding replica', 'All 16384 slots covered']
