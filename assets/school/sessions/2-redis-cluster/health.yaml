minutes: 7
lights: [redis-primaries, redis-replicas]
title: { en: 'Is the cluster healthy?', ar: هل الـ cluster سليم؟ }
text:
  en: |
    After every change, and at the start of every incident, you ask two questions: does the cluster serve all slots, and who has which role? `CLUSTER INFO` answers the first.

    ::example cluster-info

    `cluster_state:ok` means that this node is ready to serve. All 16,384 slots are assigned, and none belongs to a node that is suspected (`pfail`) or has failed (`fail`). `cluster_known_nodes` counts all nodes, whereas `cluster_size` counts only the primaries that own slots.

    `CLUSTER NODES` answers the second question, with one line for each node. The example shortens the ids, which have 40 characters, and leaves out some columns.

    ::example cluster-nodes

    Each line has the id of a node, its address with the bus port after the `@`, and its flags. `myself` marks the node that you asked. A replica then shows the id of its primary, and a primary shows its slots. To find the replica of a primary, look for the primary's id in the fourth column. A node in trouble has the flag `fail?` or `fail`.

    ::picture states

    Both commands show the view of one node, and during a network fault the views can differ. `redis-cli --cluster check` with the address of any node compares them all. Marsad does so continuously, and draws the result in **Topology** and, under **Redis**, in the **Slot map**.
  ar: |
    بعد كل تغيير، وفي بداية كل حادثة، تسأل سؤالين: هل يخدم الـ cluster كل الـ slots؟ وما دور كل عقدة؟ يجيب `CLUSTER INFO` عن الأول.

    ::example cluster-info

    تعني `cluster_state:ok` أن هذه العقدة جاهزة للخدمة. الـ slots كلها موزّعة، وليس منها ما تملكه عقدة مشتبه بها (`pfail`) أو متعطلة (`fail`). ويعدّ `cluster_known_nodes` كل العقد، أما `cluster_size` فلا يعدّ إلا عقد primary التي تملك slots.

    ويجيب `CLUSTER NODES` عن السؤال الثاني بسطر لكل عقدة. يختصر المثال المعرّفات، وطول كل منها 40 حرفًا، ويحذف بعض الأعمدة.

    ::example cluster-nodes

    في كل سطر معرّف العقدة، ثم عنوانها ومنفذ الـ cluster bus بعد العلامة `@`، ثم صفاتها (flags). وتدل `myself` على العقدة التي سألتها. بعد ذلك تعرض عقدة replica معرّف عقدة primary التي تتبعها، وتعرض عقدة primary ما تملكه من slots. ولتجد عقدة replica التابعة لعقدة primary ابحث عن معرّف الأخيرة في العمود الرابع. والعقدة التي فيها مشكلة تحمل الصفة `fail?` أو `fail`.

    ::picture states

    يعرض الأمران رؤية عقدة واحدة، وقد تختلف الرؤى أثناء عطل في الشبكة. والأمر `redis-cli --cluster check` مع عنوان أي عقدة يقارنها كلها. ويفعل مرصد ذلك باستمرار، ويرسم النتيجة في **البنية**، وفي **خريطة الـ slots** في شاشة **Redis**.
mistake:
  en: |
    Stopping at `cluster_state:ok`. A cluster that has lost all of its replicas still says so. Also check that every primary has a connected replica.
  ar: |
    الاكتفاء بـ `cluster_state:ok`. فالـ cluster الذي فقد كل عقد replica يقول ذلك أيضًا. تحقق كذلك من أن لكل عقدة primary عقدة replica متصلة.
slides:
  - example: cluster-info
    say:
      en: First ask whether all slots are served. `cluster_state:ok` means that this node is ready.
      ar: 'اسأل أولًا: هل كل الـ slots مخدومة؟ يعني `cluster_state:ok` أن هذه العقدة جاهزة.'
  - example: cluster-nodes
    title: { en: 'Who has which role?', ar: ما دور كل عقدة؟ }
    say:
      en: Each line is a node. A primary shows its slots, and a replica shows the id of its primary.
      ar: كل سطر عقدة. تعرض عقدة primary ما تملكه من slots، وتعرض عقدة replica معرّف العقدة التي تتبعها.
  - picture: states
    title: { en: From suspicion to failure, ar: من الشك إلى العطل }
    say:
      en: Each node has its own view, and in a network fault the views can differ. Ask more than one.
      ar: لكل عقدة رؤيتها، وقد تختلف الرؤى عند عطل الشبكة. فاسأل أكثر من عقدة.
notes:
  en: |
    Let the class pair each replica with its primary from the ids alone, then check against the diagram. Ask what cluster_size would be after you add a seventh, empty node. It stays 3, while the known nodes become 7.
  ar: |
    دع المتدربين يربطون كل عقدة replica بعقدة primary من المعرّفات وحدها، ثم قارن بالرسم. اسأل: كم يصير حجم الـ cluster بعد إضافة عقدة سابعة فارغة؟ يبقى 3، ويصير عدد العقد المعروفة 7.
pictures:
  states:
    caption: { en: The flags of a node that has stopped responding., ar: صفات عقدة توقفت عن الاستجابة. }
    boxes:
      rows:
        - { ok: { say: { en: 'No flag: it responds', ar: 'بلا صفة: تستجيب' }, tone: good } }
        - { suspected: { say: 'fail?', tone: warn } }
        - { failed: { say: fail, tone: bad } }
      arrows:
        - { from: ok, to: suspected, say: { en: this node hears nothing, ar: لا تسمع منها هذه العقدة } }
        - { from: suspected, to: failed, say: { en: most primaries agree, ar: توافق أغلبية عقد primary } }
examples:
  cluster-info:
    shell: redis-cli -p {{redis-1.port}} CLUSTER INFO | head -n 7
    expect: ['cluster_state:ok', 'cluster_slots_assigned:16384', 'cluster_known_nodes:6', 'cluster_size:3']
    patience: 10
  cluster-nodes:
    shell: |
      redis-cli -p {{redis-1.port}} CLUSTER NODES | sort -k 2 |
        awk '{ print substr($1, 1, 6), $2, $3, substr($4, 1, 6), $8, $9 }'
    expect: ['myself,', 'master - connected 0-5460', 'slave [0-9a-f]{6} connected']
    patience: 10
