lights: [mongo-secondaries]
title: { en: Members with a special task, ar: أعضاء لهم مهمة خاصة }
text:
  en: |
    So far all members were equal. The configuration of the replica set, which `rs.conf()` shows, can give each a different part.

    ::example member-settings

    Each member has a **priority**, by default 1. With equal priorities, as here, the primary stays where it is. A member with a higher priority than the primary calls an election as soon as it has caught up. That keeps the primary in your preferred site, but it also means a second election each time that member returns. Priority never replaces votes.

    - A member with **priority 0** copies the data and votes, but never becomes primary. This suits a weak or distant machine.
    - A **hidden** member has priority 0, and drivers send it no reads. It suits backups and reports.
    - A **delayed** member is hidden, and applies each change only after `secondaryDelaySecs`. It shows the data as it was that long ago.

    To change a member, store the result of `rs.conf()` in a variable, edit it, and pass it to `rs.reconfig()` on the primary.

    ::picture delay

    If somebody drops a collection, the ordinary secondaries repeat that within a second. A member that is delayed by an hour still has it, provided that you notice in time. After that hour, only a backup helps.
  ar: |
    كان الأعضاء حتى الآن متساوين. وتستطيع إعدادات الـ replica set، التي يعرضها `rs.conf()`، أن تعطي كل عضو مهمة مختلفة.

    ::example member-settings

    لكل عضو **أولوية**، وهي 1 افتراضيًا. وإذا تساوت الأولويات، كما هنا، بقي الـ primary في مكانه. أما العضو الذي تفوق أولويته أولوية الـ primary فيدعو إلى انتخاب متى لحق بالبيانات. وهذا يُبقي الـ primary في الموقع الذي تفضّله، لكنه يعني أيضًا انتخابًا ثانيًا كلما عاد ذلك العضو. والأولوية لا تغني عن الأصوات.

    - العضو الذي **أولويته 0** ينسخ البيانات ويصوّت، ولا يصير primary أبدًا. وهذا يناسب جهازًا ضعيفًا أو بعيدًا.
    - العضو **المخفي** (hidden) أولويته 0، ولا ترسل إليه الـ drivers أي قراءة. ويصلح للنسخ الاحتياطي والتقارير.
    - العضو **المؤخَّر** (delayed) مخفي، ولا يطبّق التغيير إلا بعد مدة `secondaryDelaySecs`، فيعرض البيانات كما كانت قبل تلك المدة.

    ولتغيير إعدادات عضو احفظ نتيجة `rs.conf()` في متغير، وعدّلها، ثم مرّرها إلى `rs.reconfig()` على الـ primary.

    ::picture delay

    إذا حذف أحدهم collection كرر أعضاء secondary العاديون ذلك خلال ثانية. أما العضو المؤخَّر ساعة فتبقى عنده، بشرط أن تنتبه في الوقت المناسب. وبعد تلك الساعة لا تنفعك إلا نسخة احتياطية.
mistake:
  en: |
    Giving a member a low priority, such as 0.5, to keep it from becoming primary. Any priority above 0 can win an election.
  ar: |
    إعطاء عضو أولوية منخفضة، مثل 0.5، لمنعه من أن يصير primary. كل أولوية فوق الصفر يمكن أن تفوز بالانتخاب.
pictures:
  delay:
    caption:
      { en: How long a dropped collection survives on each member., ar: كم تبقى الـ collection المحذوفة على كل عضو. }
    bars:
      - { label: secondary, parts: [{ size: 1, tone: good }, { size: 79, say: { en: gone, ar: زالت }, tone: bad }] }
      - {
          label: { en: Delayed member, ar: العضو المؤخَّر },
          parts:
            [
              { size: 60, say: { en: still there for an hour, ar: باقية ساعة }, tone: good },
              { size: 20, say: { en: gone, ar: زالت }, tone: bad },
            ],
        }
examples:
  member-settings:
    mongosh: |
      rs.conf().members.map(({ host, priority, votes, hidden }) =>
        `${host} priority ${priority}, votes ${votes}, hidden ${hidden}`)
    expect: ['(priority 1, votes 1, hidden false[^]*){3}']
